namespace Dike.Node.Replicated;

/// <summary>What applying the log leaves for this process to do. None of it is replicated.</summary>
internal class ApplyOutputs
{
    public ApplyOutputs() => StateChecks = [];

    /// <summary>Those of a ring in a shared log, which share what is about the log.</summary>
    protected ApplyOutputs(ApplyOutputs log) => StateChecks = log.StateChecks;

    /// <summary>Reply delegates to run, off the shard's thread; the end is reported with <c>RingCore.ReplyComputed</c> where there is a
    /// computation.</summary>
    public List<ReplyWork> Replies { get; } = [];

    /// <summary>State hashes computed at slots of the log, in this turn.</summary>
    public List<StateCheckResult> StateChecks { get; }

    /// <summary>Scheduled commands that this process had run and that have changed nothing, for the node's log.</summary>
    public List<FailedTimer> FailedTimers { get; } = [];

    /// <summary>Handlers that threw, for the node's log.</summary>
    public List<FailedHandler> FailedHandlers { get; } = [];

    /// <summary>What handlers have logged for calls that this node holds.</summary>
    public List<HandlerLog> Logs { get; } = [];

    public List<FailedWork> FailedWork { get; } = [];

    /// <summary>What erasures have dropped, for the node's log.</summary>
    public List<string> ErasureWarnings { get; } = [];

    /// <summary>How many pending calls a switch to this build has deleted in this turn, for the node's log.</summary>
    public int DroppedCalls { get; set; }

    /// <summary>Transactions whose <see cref="GatheredVotes"/> were not used, so that the other groups can free their keys.</summary>
    public List<BeginTransaction> UnusedVotes { get; } = [];

    /// <summary>Those of one ring of the log, which the node carries out under that ring's name.</summary>
    public virtual ApplyOutputs Of(int group) => this;
}
