using Dike.Wire;

namespace Dike.Testing.Virtual;

/// <summary>A frame on its way.</summary>
internal readonly record struct VirtualFrame(FrameKind Kind, ReadOnlyMemory<byte> Body);

/// <summary>
/// Takes what one end of a <see cref="VirtualConnection"/> sends, and may treat it worse than TCP would. It hands on what shall arrive with
/// the other end's <see cref="VirtualConnection.Enqueue"/>.
/// </summary>
internal interface IFrameCarrier
{
    bool IsBehind { get; }

    /// <returns>False if the line has too much to carry already.</returns>
    bool Carry(VirtualFrame frame);

    /// <summary>The sender has closed its end.</summary>
    void CarryEnd();
}
