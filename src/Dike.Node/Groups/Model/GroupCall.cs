using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// What the leader of one group says to another group. The node sends it as a client would, without knowing what it is about, and tells the
/// first group how it has ended. The receiver tells its <see cref="CallPurpose"/> from the first byte.
/// </summary>
internal abstract record GroupCall(GroupAddress To)
{
    /// <summary>The command whose trace it continues, or none.</summary>
    public virtual CommandId Origin => CommandId.None;

    public abstract ReadOnlyMemory<byte> Encode();
}
