using System.ComponentModel.DataAnnotations;

namespace Membership;

/// <summary>
/// Makes MVC reject a request that has no value for a parameter of this type, instead of passing the default. MVC looks for a type with a
/// <see cref="TextTypeConverter"/> in the query, so it would ignore a value in the body.
/// </summary>
[AttributeUsage(AttributeTargets.Struct)]
internal sealed class MustBeBoundAttribute : ValidationAttribute
{
    public override bool IsValid(object? value) => value is not null;
}
