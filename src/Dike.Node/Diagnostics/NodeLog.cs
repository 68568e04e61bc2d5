using Dike.Paxos;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>
/// Everything a node writes to its log, with event ids that never change meaning: 21xx start and stop, 22xx founding and membership, 23xx connections,
/// 24xx groups, 25xx replies. Nothing per command at Information or above.
/// </summary>
internal static partial class NodeLog
{
    public const string Category = "Dike.Node.DikeNode";

    [LoggerMessage(2100, LogLevel.Information, "Node {Node} (incarnation {Incarnation:x16}, boot {Boot}) listens at {Address}; data in {Directory}")]
    public static partial void Started(ILogger logger, string node, ulong incarnation, ulong boot, string address, string directory);

    [LoggerMessage(2101, LogLevel.Information, "Node {Node} has stopped: {Reason}")]
    public static partial void Stopped(ILogger logger, string node, string reason);

    [LoggerMessage(2125, LogLevel.Warning,
        "Node {Node} stops before its host, which has waited {Delay} for requests or services. Their calls now need other nodes. "
        + "To give them longer, raise Dike:MaxStopDelay and the supervisor's grace period")]
    public static partial void StopsBeforeHost(ILogger logger, string node, TimeSpan delay);

    [LoggerMessage(2126, LogLevel.Information, "Node {Node} waits for {Cause}, which is slow or at a breakpoint. "
        + "In Development, default timeouts allow up to {Minutes} minutes for that")]
    public static partial void WaitsForBreakpoint(ILogger logger, string node, string cause, int minutes);

    [LoggerMessage(2127, LogLevel.Warning, "The application has called Dike too early. {Reason}")]
    public static partial void CalledTooEarly(ILogger logger, string reason);

    [LoggerMessage(2102, LogLevel.Critical,
        "Node {Node} stops: its {Store} failed. What is on disk is not known any more; check the disk, then start the node again")]
    public static partial void StoreFailed(ILogger logger, string node, string store, Exception error);

    [LoggerMessage(2103, LogLevel.Critical, "Node {Node} stops: its shard failed. This is a bug of Dike; the log on disk is intact")]
    public static partial void ShardFailed(ILogger logger, string node, Exception error);

    [LoggerMessage(EventId = 2104, Message = "Node {Node} recovered {Records} records of {Groups} groups from its journal")]
    public static partial void Recovered(ILogger logger, LogLevel level, string node, long records, int groups);

    [LoggerMessage(2105, LogLevel.Information, "Node {Node} waits {Milliseconds} ms before it takes part: leases were longer until now, and one that it granted may still hold")]
    public static partial void OutlivingGrants(ILogger logger, string node, long milliseconds);

    [LoggerMessage(2106, LogLevel.Error, "Node {Node} takes no commands while it cannot store them; queries are answered: {Reason}")]
    public static partial void DiskFull(ILogger logger, string node, string reason);

    [LoggerMessage(2107, LogLevel.Information, "Node {Node} takes commands again: its disk has space")]
    public static partial void DiskHasSpace(ILogger logger, string node);

    [LoggerMessage(2108, LogLevel.Error, "Node {Node} takes no part, because its data are damaged; it comes back by itself, once the others can do without what it has lost. {Damage}")]
    public static partial void JournalDamaged(ILogger logger, string node, string damage);

    [LoggerMessage(2109, LogLevel.Warning, "Node {Node} has damaged data that the others cannot do without yet: {Reason}. "
        + "Start any node that is down, or stop this one and put its files back as they were")]
    public static partial void DamagedWaiting(ILogger logger, string node, string reason);

    [LoggerMessage(2110, LogLevel.Warning, "Node {Node} has set its damaged data aside in {Place}, comes back as incarnation {Incarnation:x16} and fetches everything from the others. Delete that directory when it is not needed any more")]
    public static partial void SetAside(ILogger logger, string node, string place, ulong incarnation);

    [LoggerMessage(2111, LogLevel.Warning, "Node {Node} goes on without '{File}', which is damaged: it only helps to find a command that kills the process, and is made anew. Check the disk")]
    public static partial void DocumentIgnored(ILogger logger, string node, string file);

    [LoggerMessage(2112, LogLevel.Warning, "Node {Node} has lost entries of group {Group}, from slot {Slot} on, to damage at offset {Offset} of {File}. It keeps its vote and fetches them from the other members. Check the disk")]
    public static partial void EntriesLost(ILogger logger, string node, int group, long slot, long offset, string file);

    [LoggerMessage(2114, LogLevel.Warning, "Node {Node} goes on with what is left of its journal. {WholeGroups} groups have lost nothing; {Learners} fetch their logs from the others and vote again when they have them: [{Groups}]. "
        + "Delete {Place} when it is not needed any more")]
    public static partial void Salvaged(ILogger logger, string node, int wholeGroups, int learners, string groups, string place);

    [LoggerMessage(2115, LogLevel.Warning, "Node {Node} declines to lead: its clock is more than a second off that of the cluster. A group of several that has only such members elects nobody. Set the clock")]
    public static partial void ClockIsOff(ILogger logger, string node);

    [LoggerMessage(2116, LogLevel.Information, "Node {Node} may lead again: its clock is not found to be off any more")]
    public static partial void ClockIsAccepted(ILogger logger, string node);

    [LoggerMessage(2117, LogLevel.Warning, "Node {Node} starts with a contract of {Machine} that does not fit its data, because AcceptedContract says so: since that was written, {Conflict}. The setting can be removed now")]
    public static partial void BreakAccepted(ILogger logger, string node, string machine, string conflict);

    [LoggerMessage(2118, LogLevel.Warning, "Node {Node} cannot check that its build fits its data: '{File}' is damaged, and will be made anew. Check the disk")]
    public static partial void CheckLost(ILogger logger, string node, string file);

    [LoggerMessage(2119, LogLevel.Information,
        "Node {Node} starts with a rebuilt assembly, so it first checks that the logs of {Machine} in {Groups} groups replay to the same state")]
    public static partial void CheckingReplay(ILogger logger, string node, string machine, int groups);

    [LoggerMessage(2113, LogLevel.Information, "Node {Node} has got back slots {First} to {Last} of group {Group}, which its disk had lost")]
    public static partial void EntriesRepaired(ILogger logger, string node, long first, long last, int group);

    [LoggerMessage(EventId = 2200, Message = "Node {Node} belongs to no cluster yet: {Reason}")]
    public static partial void Waiting(ILogger logger, LogLevel level, string node, string reason);

    [LoggerMessage(2201, LogLevel.Information, "Node {Node} has founded {Membership}")]
    public static partial void Founded(ILogger logger, string node, string membership);

    [LoggerMessage(2202, LogLevel.Information, "Node {Node} now belongs to {Membership}")]
    public static partial void Adopted(ILogger logger, string node, string membership);

    [LoggerMessage(2204, LogLevel.Warning, "Node {Node} has lost its directory and comes back as incarnation {Incarnation:x16} of {Membership}; it votes again where the groups admit it anew")]
    public static partial void Rejoined(ILogger logger, string node, ulong incarnation, string membership);

    [LoggerMessage(2203, LogLevel.Critical, "Node {Node} is refused and stops: {Reason}")]
    public static partial void NodeRefused(ILogger logger, string node, string reason);

    [LoggerMessage(EventId = 2300, Message = "Node {Node}: member {Peer} is {State}: {Reason}")]
    public static partial void PeerChanged(ILogger logger, LogLevel level, string node, string peer, string state, string reason);

    [LoggerMessage(EventId = 2301, Message = "Node {Node} closed the connection from {Remote}: {Reason}")]
    public static partial void HostileConnection(ILogger logger, LogLevel level, string node, string remote, string reason);

    [LoggerMessage(EventId = 2302, Message = "Node {Node} refused {Remote}: {Reason}")]
    public static partial void HelloRefused(ILogger logger, LogLevel level, string node, string remote, string reason);

    [LoggerMessage(2303, LogLevel.Debug, "Node {Node}: the connection from {Remote} has ended: {Reason}")]
    public static partial void ConnectionEnded(ILogger logger, string node, string remote, string reason);

    [LoggerMessage(EventId = 2304, Message = "Node {Node} cannot link to seed {Seed}: {Reason}")]
    public static partial void LinkRefused(ILogger logger, LogLevel level, string node, string seed, string reason);

    [LoggerMessage(2305, LogLevel.Warning, "Node {Node}: {Trouble}")]
    public static partial void AcceptTrouble(ILogger logger, string node, string trouble);

    [LoggerMessage(2306, LogLevel.Error, "Node {Node}: the receiver of the connection from {Remote} failed. This is a bug of Dike; the connection was closed")]
    public static partial void ReceiverFailed(ILogger logger, string node, string remote, Exception error);

    [LoggerMessage(
        2400,
        LogLevel.Critical,
        "Node {Node} has halted group {Group} (ring {Ring}, partition {Partition}). The exception says why. Its log is kept as evidence")]
    public static partial void GroupHalted(ILogger logger, string node, int group, string ring, int partition, Exception error);

    [LoggerMessage(2403, LogLevel.Critical, "Node {Node}: replica {Replica} of group {Group}, on node {Member}, differs from the majority of its members and must not be trusted. {Evidence}")]
    public static partial void MemberDiffers(ILogger logger, string node, int group, uint replica, string member, string evidence);

    [LoggerMessage(2414, LogLevel.Error, "Node {Node}: replica {Replica} of group {Group}, on node {Member}, and this one differ. No majority says yet which is right: keep both directories. {Evidence}")]
    public static partial void MembersDisagree(ILogger logger, string node, int group, uint replica, string member, string evidence);

    [LoggerMessage(2413, LogLevel.Critical, "Node {Node} serves nothing of group {Group} (ring {Ring}, partition {Partition}), and only votes. {Reason}")]
    public static partial void ReplicaStalled(ILogger logger, string node, int group, string ring, int partition, string reason);

    [LoggerMessage(2404, LogLevel.Warning, "Node {Node}: group {Group}: {Notice}")]
    public static partial void SnapshotNotice(ILogger logger, string node, int group, string notice);

    [LoggerMessage(2405, LogLevel.Error, "Node {Node}: the snapshot of group {Group} cannot be read, and a new one is taken. Whoever asked for it goes to another member. {Damage}")]
    public static partial void SnapshotUnreadable(ILogger logger, string node, int group, string damage);

    [LoggerMessage(2411, LogLevel.Error, "Node {Node}: entries of group {Group} cannot be read back for a replica that lacks them: {Fault}. A snapshot is taken, and sent in their place")]
    public static partial void EntriesUnreadable(ILogger logger, string node, int group, string fault);

    [LoggerMessage(2406, LogLevel.Critical, "Node {Node} cannot open its replica of group {Group}: {Reason} The other groups go on")]
    public static partial void GroupNotOpened(ILogger logger, string node, int group, string reason);

    [LoggerMessage(2407, LogLevel.Critical, "Node {Node}: {Machine}.{Method} on key '{Key}', at slot {Slot} of group {Group} (ring {Ring}, partition {Partition}), has not returned for {Duration}. "
        + "The groups of its shard stand still on this node. The node ends at Dike:Limits:MaxHandlerTime. "
        + "If the handler only waits, kill the process: its next starts search for the slot")]
    public static partial void HandlerHangs(ILogger logger, string node, string machine, string method, string key, Slot slot, int group, string ring, int partition, TimeSpan duration);

    [LoggerMessage(2420, LogLevel.Critical, "Node {Node} ends because of a handler, and must be started again. {Reason}")]
    public static partial void RestartNeeded(ILogger logger, string node, string reason);

    [LoggerMessage(2419, LogLevel.Error, "Node {Node} serves group {Group} again. {Reason}")]
    public static partial void CommandUnfinished(ILogger logger, string node, int group, string reason);

    [LoggerMessage(2418, LogLevel.Warning, "Node {Node}: {Machine}.{Method} on key '{Key}' of ring {Ring} has run for {Duration}, "
        + "and the groups of its shard wait. The handler is slow, or the host is busy. If it hangs, event 2407 follows")]
    public static partial void HandlerIsSlow(ILogger logger, string node, string machine, string method, string key, string ring, TimeSpan duration);

    [LoggerMessage(2401, LogLevel.Error, "Node {Node} does not open {Groups} groups of ring {Ring}: its machine '{Machine}' is not registered here "
        + "(registered: {Known}). Register it and restart the node. {Advice}")]
    public static partial void UnknownMachine(ILogger logger, string node, string ring, string machine, string known, int groups, string advice);

    [LoggerMessage(2402, LogLevel.Information, "Node {Node} runs {Groups} groups of ring {Ring} (machine {Machine}, durability {Durability})")]
    public static partial void GroupsOpened(ILogger logger, string node, int groups, string ring, string machine, Durability durability);

    [LoggerMessage(2408, LogLevel.Debug, "Node {Node}: group {Group} is in configuration {Configuration} of {Members}; this replica, {Replica}, is there as {Role}")]
    public static partial void MembersChanged(ILogger logger, string node, int group, uint configuration, string members, uint replica, ReplicaRole role);

    [LoggerMessage(2409, LogLevel.Warning, "Node {Node}: group {Group} (ring {Ring}, partition {Partition}) goes on with what is left, through slot {Slot}: a majority of its replicas had crashed with entries that were not synced. "
        + "What was answered just before that may be gone, and a transaction with other partitions may stay applied only in part")]
    public static partial void LossyRestart(ILogger logger, string node, int group, string ring, int partition, long slot);

    [LoggerMessage(2410, LogLevel.Critical, "Node {Node} does not serve group {Group} (ring {Ring}, partition {Partition}): {Reason}")]
    public static partial void SlotQuarantined(ILogger logger, string node, int group, string ring, int partition, string reason);

    [LoggerMessage(2412, LogLevel.Warning, "Node {Node}: each {Machine}.{Command} serializes all state outside state collections, "
        + "{Bytes} bytes on key '{Key}'. Declare every large collection of the machine as a StateDictionary, StateSortedDictionary, StateSet, "
        + "StateSortedSet, StateList or StateQueue; stored data stays readable. Convert them together, because beside a state collection "
        + "every command serializes the others twice. This is logged once")]
    public static partial void CheckIsCostly(ILogger logger, string node, string machine, string command, int bytes, string key);

    [LoggerMessage(2415, LogLevel.Error, "Node {Node}: {Machine}.{Command} on key '{Key}', at slot {Slot}, was also run on a restored copy of the state, and that {Difference}. "
        + "A replica that restarts would not agree with the others. Look for a [Transient] member that OnRestored does not rebuild, for what Export leaves out, or for a suppressed rule of determinism. "
        + "The copy is thrown away. This is said once")]
    public static partial void RestoredCopyDiffers(ILogger logger, string node, string machine, string command, string key, Slot slot, string difference);

    [LoggerMessage(2416, LogLevel.Warning, "Node {Node} is a cluster of one, so ring {Ring} has 1 replica instead of {Replicas}. "
        + "To replicate it, list three nodes in Dike:Cluster:Seeds, restart this one, and start the others with the same list")]
    public static partial void RingNotReplicated(ILogger logger, string node, string ring, int replicas);

    [LoggerMessage(2417, LogLevel.Warning, "Node {Node} cannot create the declared ring {Ring} yet and keeps trying: {Reason}")]
    public static partial void RingPostponed(ILogger logger, string node, string ring, string reason);

    [LoggerMessage(2500, LogLevel.Error, "Node {Node}: the reply delegate of command {Command} on {Machine} failed; the command was applied")]
    public static partial void ReplyFailed(ILogger logger, string node, CommandId command, string machine, Exception error);

    [LoggerMessage(2501, LogLevel.Warning, "Node {Node}: {Machine}.{Command} on key '{Key}', which a timer has run at slot {Slot} of group {Group}, has changed nothing. {Reason}")]
    public static partial void TimerFailed(ILogger logger, string node, string machine, string command, string key, Slot slot, int group, string reason);

    [LoggerMessage(2504, LogLevel.Warning, "Node {Node}: workflow {Machine} on key '{Key}' in ring {Ring} needs an operator. {Reason}")]
    public static partial void WorkflowFailed(ILogger logger, string node, string machine, string key, string ring, string reason);

    [LoggerMessage(2502, LogLevel.Warning, "Node {Node}, group {Group}: {Reason}. Commands and queries on those keys wait. See that a majority of that group's members runs.")]
    public static partial void TransactionStuck(ILogger logger, string node, int group, string reason);

    [LoggerMessage(2503, LogLevel.Error, "Node {Node}: {Machine}.{Command} on key '{Key}' in ring {Ring} threw at slot {Slot}; "
        + "the state is unchanged. {Suppressed} such failures were not logged since the last one")]
    public static partial void HandlerFailed(
        ILogger logger, string node, string machine, string? command, string key, string ring, Slot slot, long suppressed, Exception error);
}
