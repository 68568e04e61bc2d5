namespace Dike.Node.Replicated;

/// <summary>
/// The sections of a snapshot's content, in this order, each exactly once unless it says otherwise. Ordinals of a format on disk and on the wire: never reused. A section that a build does not
/// know is refused, not skipped: it would be state that this replica lacks and the others have.
/// </summary>
internal enum SnapshotSection : ushort
{
    /// <summary>Group, slot, configuration, members, machine, log time, payload bytes since the last slot at which a snapshot was due.</summary>
    Header = 1,

    /// <summary>The machine version under which the next slot is applied, and from format 4 the group's level.</summary>
    Version = 2,

    /// <summary>The chained hash over all outcomes.</summary>
    Chain = 3,

    /// <summary>Slots whose commands count as rejected.</summary>
    Skipped = 4,

    /// <summary>The code and layout that the state belongs to. Left out until the log names them.</summary>
    Revision = 12,

    /// <summary>Left out unless the group is sealed for a split.</summary>
    Seal = 23,

    /// <summary>Left out unless the group is the child of a split.</summary>
    Lineage = 24,

    /// <summary>The greatest start among dropped sessions.</summary>
    Horizon = 5,

    /// <summary>One item per session, in the order of their ids: open results, and open tickets among them.</summary>
    Sessions = 6,

    /// <summary>One item per session whose client has released results out of order. Left out where there are none.</summary>
    Releases = 20,

    /// <summary>One item per timer whose command has not run yet, in the order of their turns.</summary>
    Timers = 8,

    /// <summary>Prepared transactions, the queue behind their locks, and tombstones. Left out where there are none, so that groups without transactions have the snapshots that they had before those.</summary>
    Transactions = 9,

    /// <summary>How far a backup is loaded. Left out of groups that were never restored.</summary>
    Restore = 10,

    /// <summary>One item per idempotency key, in the order in which they expire. Left out where there are none.</summary>
    Idempotency = 11,

    /// <summary>One item per text of the <see cref="LayoutTable"/>. Left out where there are none.</summary>
    Layouts = 13,

    /// <summary>Left out of groups that never used their outbox.</summary>
    OutboxHead = 15,

    /// <summary>One item per message, effect and dead letter. Left out where there are none.</summary>
    Outbox = 16,

    /// <summary>Left out of groups that never had an event or a consumer.</summary>
    FeedHead = 17,

    /// <summary>Left out without events.</summary>
    Events = 18,

    /// <summary>One item per key that was erased since the last purge. Left out where there are none.</summary>
    Erasures = 19,

    /// <summary>One item per erased key that the group remembers, oldest first. Left out where there are none.</summary>
    ErasedKeys = 21,

    /// <summary>One item per unique rule whose earlier values the group has claimed. Left out where there are none.</summary>
    ClaimedRules = 22,

    /// <summary>One item per key with a machine, in ordinal order.</summary>
    States = 7,

    /// <summary>Ends a head. See <see cref="SnapshotHead"/>.</summary>
    Disk = 14,

    /// <summary>Only in a change set, whose head it ends: the slot after which its changes were made. See <see cref="ChangeSetFormat"/>.</summary>
    Since = 25,

    /// <summary>Only in a change set: one item per <see cref="Removal"/>.</summary>
    Removals = 26,

    /// <summary>Ends a change set: one item per kind whose count the reader checks.</summary>
    Counts = 27,

    /// <summary>One item: a piece of a change set. Any number follow the content of <see cref="SnapshotChanges"/>.</summary>
    Changes = 28,

    /// <summary>Begins <see cref="SharedContent"/>: one item per hosted ring.</summary>
    Rings = 29,
}
