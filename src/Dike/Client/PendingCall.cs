using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// One call on its way: what is wanted, its deadline, its identity, where it is now and what has been learnt from its attempts.
/// Either in flight on one link or waiting to be placed. Owned by <see cref="ClientCore"/>.
/// </summary>
internal sealed class PendingCall(long id, CallRequest request, TimeSpan deadline)
{
    private static readonly SortedDictionary<string, string> NoNotes = [];

    // Made when first needed: nearly every call is answered by the first node it asks.
    private Retries? _retries;

    public long Id { get; } = id;

    public CallRequest Request { get; } = request;

    public TimeSpan Deadline { get; private set; } = deadline;

    /// <summary>When it began. Not for a poll that awaits a change.</summary>
    public TimeSpan Start => _retries?.Start ?? Deadline - Request.Timeout;

    /// <inheritdoc cref="IStartupCalls.IncludeCaller"/>
    public bool IsOfStartup { get; init; }

    public bool IsCommand => Request is KeyedRequest { Method.IsQuery: false };

    /// <summary>Whether it changes anything: only then does it matter that an attempt was lost sight of.</summary>
    public bool ChangesState => IsCommand || Request is ClusterRequest { ChangesState: true }
        || Request is CreateRingRequest or SlotRequest { Action: not (SlotAction.Describe or SlotAction.Assess) }
        || Request is ToolRequest { Writes: true };

    /// <summary>Its command id; none for queries and until the first attempt of a command.</summary>
    public CommandId CommandId { get; private set; } = request.SuppliedId;

    /// <summary>The id that errors offer for a retry. With an idempotency key there is none, because the first call may have had another.</summary>
    public CommandId RetryId => Request.HasIdempotencyKey || Lapses ? CommandId.None : CommandId;

    /// <summary>Whether its result is released if it is abandoned. A caller that chose a key or an id has said that it will ask again.</summary>
    public bool Lapses => Request is KeyedRequest { Method.TicketLapses: true, UserId: null, HasIdempotencyKey: false };

    /// <summary>The session that gave the id out; null if the caller chose it.</summary>
    public Session? Session { get; private set; }

    /// <summary>The session's <see cref="Session.AnsweredBytes"/> that all attempts of this command acknowledge.</summary>
    public long AcknowledgedBytes { get; private set; }

    public int Attempts { get; private set; }

    /// <summary>Whether an attempt has been lost sight of and may take effect. Never goes back under one command id.</summary>
    public bool MayBeApplied { get; private set; }

    /// <summary>Attempts whose connection ended over a frame that this client does not accept.</summary>
    public int UnreadableAnswers { get => _retries?.UnreadableAnswers ?? 0; set => Retry.UnreadableAnswers = value; }

    /// <summary>The nodes whose replica serves no call until an operator acts; null while there is none.</summary>
    public HashSet<string>? Halted { get => _retries?.Halted; set => Retry.Halted = value; }

    public int SessionRestarts { get => _retries?.SessionRestarts ?? 0; private set => Retry.SessionRestarts = value; }

    /// <summary>Where it is in flight; null while it waits.</summary>
    public NodeLink? Link { get; private set; }

    /// <summary>Whether the attempt in flight went to a node with another layout.</summary>
    public bool IsTranslated { get; set; }

    /// <summary>Whether its place is from the reserve of <see cref="CallPlaces"/>.</summary>
    public bool UsesReserve { get; set; }

    public long Correlation { get; private set; }

    public int Group { get; private set; } = -1;

    /// <summary>When it was first sent under its present id.</summary>
    public TimeSpan FirstSentAt { get; private set; }

    /// <summary>The follower to which the leader has passed this read, or null.</summary>
    public string? PassedTo { get => _retries?.PassedTo; set => Retry.PassedTo = value; }

    /// <summary>Not placed before this time.</summary>
    public TimeSpan NotBefore { get => _retries?.NotBefore ?? TimeSpan.Zero; set => Retry.NotBefore = value; }

    /// <summary>Whether a routing table ends its pause.</summary>
    public bool WaitsForRoutes { get; set; }

    /// <summary>The connection that is to confirm the call's route, and how many tables it had brought when it was asked.</summary>
    public (LinkRoutes Routes, long Tables)? Confirming { get => _retries?.Confirming; set => Retry.Confirming = value; }

    /// <summary>The node named as leader by the last answer, not asked since.</summary>
    public string? Hint { get => _retries?.Hint; set => Retry.Hint = value; }

    /// <summary>Hints followed in this round. Bounded, because two nodes may each believe that the other leads.</summary>
    public int HopsInRound { get => _retries?.HopsInRound ?? 0; set => Retry.HopsInRound = value; }

    /// <summary>Rounds through all candidates that ended without an answer.</summary>
    public int Rounds { get => _retries?.Rounds ?? 0; private set => Retry.Rounds = value; }

    /// <summary>How many complete routing tables had been received when the ring was last found missing, and in how many of them it was.</summary>
    public (long Tables, int Times) Missing { get => _retries?.Missing ?? (-1, 0); set => Retry.Missing = value; }

    /// <summary>What is known of each node from this call's attempts.</summary>
    public IReadOnlyDictionary<string, string> Notes => _retries?.Notes ?? NoNotes;

    /// <summary>Why another round would be of no use: the contract of the leader does not fit, or that of every member. Otherwise null.</summary>
    public (NodeLink Link, string Reason)? Mismatch =>
        _retries?.Unfit is var (link, reason, isLeader) && (isLeader || _retries.UnfitNodes == _retries.Tried.Count) ? (link, reason) : null;

    private Retries Retry => _retries ??= new Retries();

    public void Identify(CommandId commandId, Session? session)
    {
        WireFormat.Require(IsCommand && CommandId == CommandId.None && commandId.Sequence > 0);
        CommandId = commandId;
        Session = session;
        AcknowledgedBytes = session?.AnsweredBytes ?? 0;
    }

    /// <summary>Drops the identity after a session that had expired before the first attempt.</summary>
    public void Reidentify()
    {
        WireFormat.Require(!MayBeApplied && Session is not null && Link is null);
        CommandId = CommandId.None;
        Session = null;
        Attempts = 0;
        SessionRestarts++;
    }

    /// <summary>Drops the identity of an aborted transaction. The abort is the result of all its attempts, so none can take effect.</summary>
    /// <returns>The session that holds the abort. It may be retired, so that no later command frees that result.</returns>
    public Session StartOver()
    {
        Session left = Session!;
        left.MarkAnswered(CommandId);
        CommandId = CommandId.None;
        Session = null;
        Attempts = 0;
        MayBeApplied = false;
        return left;
    }

    public void RestartTimeout(TimeSpan now)
    {
        Retry.Start = Start;
        Deadline = now + Request.Timeout;
    }

    /// <summary>Gives the call new time after a pause. The pause does not count as time that an attempt needs.</summary>
    public void Extend(TimeSpan now, TimeSpan timeout)
    {
        Retry.Start = Start;
        Deadline = Deadline > now + timeout ? Deadline : now + timeout;
        FirstSentAt = now;
    }

    public bool WasTried(string node) => _retries?.Tried.Contains(node) ?? false;

    public void Tried(string node, string note)
    {
        Retry.Tried.Add(node);
        Retry.Notes[node] = note;
    }

    /// <summary>A node was not asked, because its contract does not fit the call.</summary>
    /// <param name="link">The link to it.</param>
    /// <param name="reason">What does not fit.</param>
    /// <param name="isLeader">Whether another one, or a fresh table, has named it as the leader.</param>
    public void Unfit(NodeLink link, string reason, bool isLeader)
    {
        Retry.UnfitNodes += WasTried(link.NodeName!) ? 0 : 1;
        Tried(link.NodeName!, reason);
        Hint = null;
        Retry.Unfit = Retry.Unfit is { IsLeader: true } ? Retry.Unfit : (link, reason, isLeader);
    }

    /// <summary>Its pauses start short again.</summary>
    public void ForgetRounds() => Rounds = 0;

    public void StartRound()
    {
        (Retry.Unfit, Retry.UnfitNodes) = (null, 0);
        Retry.Tried.Clear();
        HopsInRound = 0;
        Hint = null;
        Rounds++;
    }

    public void Sent(NodeLink link, long correlation, int group, TimeSpan now)
    {
        WireFormat.Require(Link is null);
        Link = link;
        Correlation = correlation;
        Group = group;
        if (Attempts == 0)
        {
            FirstSentAt = now;
        }

        Attempts++;
        link.Await(now);
    }

    /// <summary>The attempt in flight has been answered.</summary>
    public void Answered()
    {
        WireFormat.Require(Link is not null && Link.Awaiting > 0);
        Link!.Awaiting--;
        Link = null;
    }

    /// <summary>The attempt in flight will not be heard of any more, or was answered with "unknown".</summary>
    public void LoseSight()
    {
        MayBeApplied |= ChangesState;
        if (Link is not null)
        {
            Answered();
        }
    }

    /// <summary>What to report where the last attempt was certainly not applied.</summary>
    public Outcome OutcomeIfNotNow => MayBeApplied ? Outcome.Unknown : Request.OutcomeIfUnsent;

    private sealed class Retries
    {
        public HashSet<string> Tried => field ??= new(StringComparer.Ordinal);

        public SortedDictionary<string, string> Notes => field ??= new(StringComparer.Ordinal);

        public HashSet<string>? Halted { get; set; }

        public (NodeLink Link, string Reason, bool IsLeader)? Unfit { get; set; }

        public TimeSpan? Start { get; set; }

        public int UnfitNodes { get; set; }

        public (LinkRoutes Routes, long Tables)? Confirming { get; set; }

        public (long Tables, int Times)? Missing { get; set; }

        public int UnreadableAnswers { get; set; }

        public int SessionRestarts { get; set; }

        public TimeSpan NotBefore { get; set; }

        public string? Hint { get; set; }

        public string? PassedTo { get; set; }

        public int HopsInRound { get; set; }

        public int Rounds { get; set; }
    }
}
