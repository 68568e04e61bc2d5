using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>The sections before the records, as they are at one slot. A snapshot and a change set both begin with them.</summary>
internal sealed class ContentStart(AppliedRing applier, int group, string machine, long bytesSinceDue)
{
    private readonly Slot _slot = applier.Applied;
    private readonly LogConfiguration _configuration = applier.Configuration;
    private readonly long _logTime = applier.LogTime;
    private readonly int _version = applier.Version.Number;
    private readonly int _level = applier.Tables.Level;
    private readonly UInt128 _chain = applier.Chain.Value;
    private readonly IReadOnlyList<Slot> _skipped = applier.Skipped.Through(applier.Applied);

    public void Write(ContentWriter content)
    {
        content.Section(SnapshotSection.Header, 1);
        SnapshotWriter.WriteHeader(content.Item, group, _slot, _configuration, machine, _logTime, bytesSinceDue);
        content.EndItem();

        content.Section(SnapshotSection.Version, 1);
        content.Item.Int32(_version);
        if (_level > 0)
        {
            content.Item.Int32(_level);
        }

        content.EndItem();

        content.Section(SnapshotSection.Chain, 1);
        content.Item.UInt64((ulong)(_chain >> 64));
        content.Item.UInt64((ulong)_chain);
        content.EndItem();

        content.Section(SnapshotSection.Skipped, _skipped.Count);
        foreach (Slot slot in _skipped)
        {
            content.Item.Int64(slot.Value);
            content.EndItem();
        }
    }
}
