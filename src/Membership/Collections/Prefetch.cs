using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace Membership.Collections;

/// <summary>
/// Tells the processor to load memory that will be read soon, without waiting for it. This affects only speed. On processors without a prefetch instruction,
/// the methods do nothing.
/// </summary>
/// <remarks>The methods never dereference the address, so the garbage collector can move the object at any time.</remarks>
internal static class Prefetch
{
    /// <summary>
    /// The maximum number of keys that are looked up together. With more keys, more waits overlap. With too many keys, data would leave the cache before it is
    /// used.
    /// </summary>
    public const int KeysMax = 16;

    private const int LineBytes = 64;
    private const int HeaderBytes = 8;
    private const int ArrayHeaderBytes = 16;

    /// <summary>Prefetches the first fields of an object. Uses only the reference, because reading the object itself would wait for its memory.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static unsafe void Object<T>(ref T? reference, int lines = 1)
        where T : class
    {
        for (var i = 0; Sse.IsSupported && i < lines; i++) Sse.Prefetch0((byte*)Unsafe.As<T?, nint>(ref reference) + HeaderBytes + (i * LineBytes));
    }

    /// <summary>
    /// Prefetches the first <paramref name="count"/> items of an array. The count must be at least 1. Uses only the reference, because reading the array itself
    /// would wait for its memory.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static unsafe void Array<T>(ref readonly T[] reference, int count)
    {
        if (!Sse.IsSupported) return;
        var at = (byte*)Unsafe.As<T[], nint>(ref Unsafe.AsRef(in reference));
        var last = at + ArrayHeaderBytes + (count * Unsafe.SizeOf<T>()) - 1;
        for (; at < last; at += LineBytes) Sse.Prefetch0(at);
        Sse.Prefetch0(last);
    }
}
