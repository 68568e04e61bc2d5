using System.Collections.Immutable;
using Dike.Node.Groups;

namespace Dike.Node.Shards;

/// <inheritdoc/>
internal sealed class HostingMap(NodeControl control, NodeBuilds? builds) : IHostingMap
{
    public ImmutableArray<AssignedRing> RingsOf(int log) => control.Hosting?.RingsOf(log) ?? [];

    public bool IsGone(int group) => control.Map?.IsDeleted(group) == true;

    public bool IsLacked(string machine) => builds?.Lacking(machine).Length > 0;
}
