namespace Membership;

/// <summary>
/// The rule by which callers divide a resource: a caller may take more while it holds less than a fifteenth of what is still free. So one caller gets a
/// sixteenth, and further callers get less and leave room for the next one.
/// </summary>
/// <remarks>The rule belongs to the state version.</remarks>
internal static class Share
{
    public const int Parts = 15;

    public static bool Allows(long held, long free, double parts = Parts) => held * parts < free;
}
