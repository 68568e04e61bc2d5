using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Claims the values that a group's keys held before a unique rule was in force, and warns for as long as several keys share one.</summary>
internal sealed class BackfillJob(Replica replica, AppliedRing applier, Proposer proposer, GroupOptions options)
    : TermJob<BackfillJob.Term>(replica, applier, proposer)
{
    private const int RetryMs = 250;
    private const int AuditEveryMs = 30_000;

    /// <summary>An audit reads all claims of its rule, so it takes at most this fraction of the time.</summary>
    private const int AuditShare = 20;

    /// <summary>Shorter backfills are part of every start, and need no operator.</summary>
    private const int QuietMs = 5_000;

    private readonly UniqueRule[] _wideRules = Array.ConvertAll(applier.Contract.UniqueRules, rule => rule.Wide);

    public override bool IsBusy => IsActive && (FindUnclaimed() is not null || Array.Exists(Rules, rule => IsToAudit(rule, Current)));

    /// <summary>The next audit, or a change of the cluster's level or rings, may bring work.</summary>
    public override bool IsWaiting => AppliedRing.Type.HasUniqueRules && Replica.IsLeader;

    /// <summary>An unused group has nothing to claim, and an entry would tie it to a build.</summary>
    private bool IsActive => AppliedRing.Type.HasUniqueRules && Replica.IsLeader && AppliedRing.Version.Number > 0 && !AppliedRing.IsClosed
        && Math.Max(AppliedRing.Tables.Level, options.ClusterLevel()) >= FeatureLevels.UniqueRules;

    private UniqueRule[] Rules => AppliedRing.Tables.Level >= FeatureLevels.EmptyMembers ? _wideRules : AppliedRing.Contract.UniqueRules;

    /// <summary>Other partitions rely on the claims of this one, so it must have the same rules even while it is idle.</summary>
    private bool LacksLevel => AppliedRing.Tables.Level < FeatureLevels.UniqueRules
        || (options.ClusterLevel() >= FeatureLevels.EmptyMembers && Array.Exists(Rules, static rule => rule != rule.Wide));

    /// <summary>0 while this node knows no such ring.</summary>
    private int Registry => options.Routes().Rings.FirstOrDefault(static ring => ring.Name == UniqueContract.Name)?.Origin ?? 0;

    /// <summary>An idle group gets its level only for work that is due.</summary>
    public override bool IsDue(in Moment now) => IsActive
        && (LacksLevel || (now.MonotonicMs >= Current?.AuditAtMs && Array.Exists(Rules, HasDuplicates)));

    public override string? FindWarning(long utcTicks)
    {
        if (Current is not { } term)
        {
            return null;
        }

        if (term.Pass is { } pass && term.NowMs - pass.SinceMs >= QuietMs)
        {
            return FormattableString.Invariant($"It is claiming the values of '{pass.Rule.Name}', and partition {AppliedRing.Description.Partition} ")
                + FormattableString.Invariant($"has done {pass.Values} for {AppliedRing.States.Count} keys. ")
                + "Look-ups and new values wait until then. "
                + (pass.Registry == 0 ? $"It needs the ring {UniqueContract.Name}, which is created once every node runs this build." : pass.Error);
        }

        return term.Warnings.Values.FirstOrDefault();
    }

    public override void Answered(GroupCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        if (Current is not { } term || !ReferenceEquals(call, term.UnderWay))
        {
            return;
        }

        term.UnderWay = null;
        if (call is BackfillCall page)
        {
            Invariant.Require(term.Pass?.Rule == page.Rule && term.Pass.After == page.After, $"a page of '{page.Rule.Name}' is of another pass");
            TakePage(term, result, nowMs);
        }
        else
        {
            TakeAudit(term, ((AuditCall)call).Rule, result, nowMs);
        }
    }

    protected override Term BeginTerm() => new();

    protected override void EndTerm(Term term, GroupOutputs outputs)
    {
    }

    protected override bool Advance(Term term, in Moment now, GroupOutputs outputs)
    {
        term.NowMs = now.MonotonicMs;
        if (!IsActive || term.UnderWay is not null || Proposer.IsUnderWay(term.Logged) || AppliedRing.Tables.Level < FeatureLevels.UniqueRules)
        {
            return false;
        }

        if (term.ToLog is { } claimed)
        {
            Invariant.Require(claimed.Registry != 0, $"rule {claimed.Rule} is claimed in no ring");
            if (!Log([new MarkClaimed(claimed)], now, outputs))
            {
                return false;
            }

            term.ToLog = null;
            term.Logged = Replica.Last;
            return true;
        }

        term.UnderWay = (UniqueCall?)NextPage(term) ?? NextAudit(term);
        if (term.UnderWay is not null)
        {
            term.SentAtMs = now.MonotonicMs;
            outputs.Calls.Add(term.UnderWay);
        }

        return false;
    }

    private static void TakePage(Term term, StoredResult result, long nowMs)
    {
        Pass pass = term.Pass!;
        if (result.Status != CallStatus.Done)
        {
            pass.Error = result.Message;
            pass.DueMs = nowMs + RetryMs;
            return;
        }

        BackfillPage page = Payloads.Decode(result.Value, BackfillPage.Read);
        Invariant.Require(page.Last.Length == 0 || page.Last != pass.After, $"the backfill of '{pass.Rule.Name}' stands still");
        Invariant.Require(term.ToLog is null, $"a page of '{pass.Rule.Name}' has ended while {term.ToLog} waits for the log");
        pass.After = page.Last;
        pass.Values += page.Values;
        pass.HasDuplicates |= page.HasDuplicates;
        pass.Error = "";
        if (page.Last.Length == 0)
        {
            term.ToLog = new ClaimedRule(pass.Rule.Id, pass.Registry, pass.HasDuplicates);
            term.Pass = null;
            term.Warnings.Remove(pass.Rule.Wide.Id);
        }
    }

    private void TakeAudit(Term term, UniqueRule rule, StoredResult result, long nowMs)
    {
        term.Audited.Add(rule.Id);
        term.AuditAtMs = nowMs + (result.Status == CallStatus.Done ? Math.Max(AuditEveryMs, AuditShare * (nowMs - term.SentAtMs)) : RetryMs);
        if (result is { Status: CallStatus.Done, Message.Length: > 0 })
        {
            term.Warnings[rule.Wide.Id] = result.Message;
        }
        else if (result.Status == CallStatus.Done)
        {
            term.Warnings.Remove(rule.Wide.Id);
            term.ToLog = AppliedRing.Tables.ClaimedRules[rule.Id] with { HasDuplicates = false };
        }
    }

    private BackfillCall? NextPage(Term term)
    {
        if (FindUnclaimed() is not { } rule)
        {
            term.Pass = null;
            return null;
        }

        int registry = Registry;
        if (term.Pass is not { } pass || pass.Rule != rule || pass.Registry != registry)
        {
            bool widens = rule != rule.Narrow && AppliedRing.Tables.ClaimedRules.ContainsKey(rule.Narrow.Id);
            pass = new Pass(rule, registry, term.NowMs) { WidensAfter = widens ? AppliedRing.Applied : Slot.None };
            term.Pass = pass;
        }

        // A part that another build or level has prepared may still commit a value without a claim.
        bool awaitsParts = pass.After.Length == 0
            && AppliedRing.Transactions.Prepared.Any(
                one => one.Slot <= pass.WidensAfter || (one.IsInDoubt && one.Slot < AppliedRing.Tables.Revision.Since));
        return registry == 0 || awaitsParts || term.NowMs < pass.DueMs
            ? null
            : new(AppliedRing.Description, AppliedRing.Contract.Name, rule, pass.After);
    }

    private AuditCall? NextAudit(Term term)
    {
        if (term.Pass is not null)
        {
            return null;
        }

        if (term.NowMs >= term.AuditAtMs)
        {
            term.Audited.Clear();
        }

        return Array.Find(Rules, rule => IsToAudit(rule, term)) is { } next
            ? new AuditCall(AppliedRing.Description, AppliedRing.Contract.Name, next)
            : null;
    }

    private bool HasDuplicates(UniqueRule rule) => AppliedRing.Tables.ClaimedRules.GetValueOrDefault(rule.Id) is { HasDuplicates: true };

    private bool IsToAudit(UniqueRule rule, Term? term) =>
        HasDuplicates(rule) && (term is null || term.ToLog is not null || !term.Audited.Contains(rule.Id));

    private UniqueRule? FindUnclaimed()
    {
        int registry = Registry;
        foreach (UniqueRule rule in Rules)
        {
            if (AppliedRing.Tables.ClaimedRules.GetValueOrDefault(rule.Id) is not { } claimed || (claimed.Registry != registry && registry != 0))
            {
                return rule;
            }
        }

        return null;
    }

    internal sealed class Term
    {
        public long NowMs { get; set; }

        public UniqueCall? UnderWay { get; set; }

        public long SentAtMs { get; set; }

        public Pass? Pass { get; set; }

        public ClaimedRule? ToLog { get; set; }

        public Slot Logged { get; set; }

        /// <summary>The rules that were audited in this round. The next round begins at <see cref="AuditAtMs"/>.</summary>
        public HashSet<ulong> Audited { get; } = [];

        public long AuditAtMs { get; set; }

        public SortedDictionary<ulong, string> Warnings { get; } = [];
    }

    /// <summary>One walk over the group's keys.</summary>
    internal sealed class Pass(UniqueRule rule, int registry, long sinceMs)
    {
        public UniqueRule Rule => rule;

        public int Registry => registry;

        public long SinceMs => sinceMs;

        /// <summary>The applied slot at which it began, if it follows the pass of the narrow rule.</summary>
        public Slot WidensAfter { get; init; }

        public string After { get; set; } = "";

        public long Values { get; set; }

        public bool HasDuplicates { get; set; }

        public long DueMs { get; set; }

        public string Error { get; set; } = "";
    }
}
