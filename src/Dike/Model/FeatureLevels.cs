namespace Dike.Wire;

/// <summary>
/// What all nodes of a cluster understand. The active level is the machine version of the directory, so its log raises it and nothing lowers it.
/// A new peer frame, log entry or snapshot section needs a new level, and must not be used before that level is active.
/// </summary>
internal static class FeatureLevels
{
    public const int Initial = 1;

    /// <summary>Logs and snapshots may hold the restore of a backup.</summary>
    public const int Restore = 2;

    /// <summary>The directory holds nodes and placement, and nodes delete replicas.</summary>
    public const int Layout = 2;

    /// <summary>Logs, snapshots and backups may hold idempotency keys. Nodes tell each other the active level.</summary>
    public const int Idempotency = 3;

    /// <summary>Each group logs its level. From that entry on, keys have records with their last changed slot, and the hash is a sum.</summary>
    public const int Records = 4;

    /// <summary>Each group logs the revision of its code, and its state crosses from build to build as a snapshot.</summary>
    public const int Revisions = 5;

    /// <summary>Logs, snapshots and backups may hold messages, effects and the cancellation of timers.</summary>
    public const int Outbox = 5;

    /// <summary>Transactions may run as attempts or delegate their commit, and groups call each other over the links between nodes.</summary>
    public const int FastTransactions = 5;

    /// <summary>Schedules, failed timers as dead letters, cancelled effects, chains of messages, and consumers that park or rewind.</summary>
    public const int Background = 6;

    /// <summary>Batches carry a secret, from which commands and workflows derive their ids by a keyed hash, and may carry settings.</summary>
    public const int KeyedIds = 7;

    /// <summary>A workflow's cancel goes by where a step stands in the code, not by its name. Early signals expire.</summary>
    public const int WorkflowScopes = 7;

    /// <summary>Logs and snapshots may hold releases, by which a client frees results out of order.</summary>
    public const int SessionReleases = 7;

    /// <summary>Cancellations and schedules compare arguments by their values, not by their bytes.</summary>
    public const int EqualArguments = 7;

    /// <summary>A key that has expired is forgotten before another command runs on it, however late its timer is.</summary>
    public const int PromptExpiry = 7;

    /// <summary>A delivery says at which log time it was sent, and a failed timer keeps the time at which it was due.</summary>
    public const int CarriedTimes = 7;

    /// <summary>The error of an effect may say that nothing happened.</summary>
    public const int CertainFailures = 7;

    /// <summary>A command may stop an effect, whose result command still runs. Snapshots and backups may hold stopped effects.</summary>
    public const int StoppedEffects = 7;

    /// <summary>An effect may hold its call's options, a count of attempts and a heartbeat. Failures of effects and workflows have codes.</summary>
    public const int EffectControl = 7;

    /// <summary>Timers, messages and effects carry an origin, so that work which runs again after a restore gives its effects the same ids.</summary>
    public const int Origins = 7;

    /// <summary>A group remembers its erased keys, a forgotten key can be erased, and backups keep what an erasure needs.</summary>
    public const int ErasedKeys = 7;

    /// <summary>A command that gains a unique value is prepared until its leader has claimed the value.</summary>
    public const int UniqueRules = 7;

    /// <summary>A key does not expire while it waits for an effect or a reply.</summary>
    public const int PatientExpiry = 7;

    /// <summary>The directory may split a ring. Logs and snapshots may hold a seal, and snapshots a partition's lineage.</summary>
    public const int Splits = 7;

    /// <summary>A batch names its leader's indexes of collections, and a command that takes its key past their limit is rejected.</summary>
    public const int LimitedIndexes = 8;

    /// <summary>Replicated code runs in the invariant culture.</summary>
    public const int InvariantCulture = 8;

    /// <summary>A setting that is a list is read as an array. Neither a list nor a section counts as missing.</summary>
    public const int SettingLists = 8;

    /// <summary>Each failed timer is kept as a dead letter. Only the repeats of a schedule merge.</summary>
    public const int KeptTimers = 8;

    /// <summary>Only the key that has deferred a reply can answer its ticket.</summary>
    public const int OwnTickets = 8;

    /// <summary>A consumer that is held before its first event takes a start that is chosen later.</summary>
    public const int LateStarts = 8;

    /// <summary>An acknowledged signal is read by an instance, or kept in a dead letter.</summary>
    public const int KeptSignals = 8;

    /// <summary>A workflow's cancel finds a <c>catch</c> or <c>finally</c> by lists that the build has checked against the compiled code.</summary>
    public const int CheckedBlocks = 8;

    /// <summary>The deletion of a key that has retained events is noted among them.</summary>
    public const int EventDeletions = 8;

    /// <summary>A workflow hears of it if its group refuses a command that continues it. A retry can raise its limit of steps.</summary>
    public const int HeardRefusals = 8;

    /// <summary>A cancel withdraws a workflow's call to a ring that does not exist.</summary>
    public const int WithdrawnCalls = 8;

    /// <summary>If a workflow's methods wait only for each other, one of them is thrown an exception.</summary>
    public const int BrokenDeadlocks = 8;

    /// <summary>A deploy logs change sets, so that its group serves during the copy.</summary>
    public const int LoggedSets = 8;

    /// <summary>Every node answers a question about the sizes of a partition and its keys.</summary>
    public const int Sizes = 8;

    /// <summary>A split copies while its ring serves, so the first snapshot of a child may hold change sets.</summary>
    public const int SplitSets = 8;

    /// <summary>A node stores a large state on disk in pieces.</summary>
    public const int CutStates = 8;

    /// <summary>A follower whose node needs the log cut asks its leader for a snapshot.</summary>
    public const int AskedLogCuts = 8;

    /// <summary>A deploy keeps a rule's claims if its migration methods convert only other members.</summary>
    public const int KeptClaims = 8;

    /// <summary>Rings of one partition can share a log.</summary>
    public const int SharedLogs = 8;

    /// <summary>One entry can run commands of several rings of a log: those of a procedure or a transaction, and their claims.</summary>
    public const int Procedures = 8;

    /// <summary>The result of an effect runs in the slot that delivers it.</summary>
    public const int PromptResults = 8;

    /// <summary>A node answers a look-up that has filters, and finds the owner of a unique value in one call. Only that node needs it.</summary>
    public const int CombinedLookUps = 8;

    /// <summary>A leader logs how often an effect without a limit of attempts has failed.</summary>
    public const int SavedAttempts = 8;

    /// <summary>An erasure reaches the results of all procedures in its log, and a timer's procedure cannot create an erased key.</summary>
    public const int ErasureInProcedures = 9;

    /// <summary>A key that still owes work is neither forgotten nor erased, and does not expire.</summary>
    public const int OwedWork = 9;

    /// <summary>A client's call is rejected, and does not fail, if its handler names an illegal key. To a procedure, no such key exists.</summary>
    public const int RejectedKeys = 9;

    /// <summary>A lazy sequence in a procedure's call, or in a ticket's answer, can make another one without overwriting the first.</summary>
    public const int NestedWrites = 9;

    /// <summary>Before a skip, the members of a group tell each other whether they have applied its slot.</summary>
    public const int AgreedSkips = 9;

    /// <summary>Among several members of a unique rule, an empty string or GUID is a value, unless all are empty.</summary>
    public const int EmptyMembers = 9;

    /// <summary>A leader logs the end of a ticket for which no caller waits.</summary>
    public const int LapsedTickets = 9;

    /// <summary>A procedure's limits count the keys that it holds, the values that it gets, and each thing that its steps leave.</summary>
    public const int CountedCosts = 9;

    /// <summary>The members of a group reject a command that none of them can finish, without an operator.</summary>
    public const int UnfinishedCommands = 9;

    /// <summary>A node stores the snapshots of a deploy as patches, which no earlier release reads.</summary>
    public const int SnapshotPatches = 9;

    /// <summary>The members of a group tell each other a mark for each slot, by which they find the command at which they differ.</summary>
    public const int Trails = 9;

    /// <summary>A leader passes long read-only procedures on to a follower. Only those two nodes and the client need it.</summary>
    public const int PassedReports = 9;

    /// <summary>A node captures only chosen parts of a ring, for SQL and exports. Only that node needs it.</summary>
    public const int ChosenParts = 9;

    /// <summary>No cluster runs below this level, which is that of release 0.6. The lower ones are in logs, snapshots and idle groups.</summary>
    public const int Floor = SharedLogs;

    public const int Newest = OwedWork;
}
