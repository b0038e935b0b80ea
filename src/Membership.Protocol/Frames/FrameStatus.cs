using System.ComponentModel;

namespace Membership.Protocol.Frames;

/// <summary>The result of <see cref="Frame.Read"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum FrameStatus
{
    /// <summary>The frame is not complete yet. Read more bytes.</summary>
    Incomplete = 0,

    /// <summary>The frame is complete.</summary>
    Complete = 1,

    /// <summary>The length is 0 or above the limit.</summary>
    Invalid = 2,
}
