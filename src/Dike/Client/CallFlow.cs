using System.Buffers.Binary;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// All calls from their beginning to their end: places them, sends them, reads their answers, tries again, ends them.
/// Always holds: a call is queued, in flight on one link or in the waiting list; a command keeps its id through all retries;
/// every call ends exactly once, at its deadline at the latest, unless it is a poll that awaits a change. Owned by <see cref="ClientCore"/>.
/// </summary>
internal sealed class CallFlow(
    ClientSettings settings,
    IClientShell shell,
    RouteCache routes,
    LinkTable links,
    RouteRefresh refresh,
    Correlations correlations,
    SessionSource sessions,
    Alarm alarm)
{
    private readonly CallPlacer _placer = new(settings, routes, links);
    private readonly CallTable _calls = new();
    private readonly CallQueue _queue = new(settings);
    private readonly Dictionary<long, PendingCall> _inFlight = [];
    private readonly HashSet<PendingCall> _waiting = [];
    private readonly ResultReleases _releases = new(routes, sessions, alarm);
    private readonly Watches _watches = new(settings, shell, links);
    private bool _isClosing;

    public int Count => _calls.Plain + _calls.Polls - Watching + _queue.Count - _releases.UnderWay;

    public int Watching => _calls.Watching;

    public void Begin(long id, CallRequest request, TimeSpan now)
    {
        // A ticket that has just lapsed must end before this call can complete it.
        ReleaseDue(now);
        var call = new PendingCall(id, request, now + request.Timeout + Watches.WaitOf(id, request, now))
        {
            IsOfStartup = settings.Startup?.IncludeCaller == true,
        };
        if (links.Endpoints.IsEmpty && settings.Startup?.RefuseEarlyCall() is { } reason)
        {
            shell.Complete(id, null, Fail.AtStartup(call, reason));
            return;
        }

        if (request.Poll is not null)
        {
            Start(call, now);
            return;
        }

        AdvanceQueue(now);
        if (_queue.TryAdmit(call))
        {
            Start(call, now);
        }
        else if (_queue.TryAdd(call))
        {
            alarm.Set(_queue.NextExpiry);
        }
        else
        {
            shell.Complete(id, null, Fail.QueueFull(call, _calls.Plain, _queue.Count));
        }
    }

    public void Cancel(long callId, CancellationToken cancellationToken)
    {
        if (_calls.Find(callId) is { } call)
        {
            Withdraw(call);
            LoseSightOf(call);
            End(call, null, Fail.Canceled(call, cancellationToken));
        }
        else if (_queue.Find(callId) is { } queued)
        {
            _queue.Remove(queued);
            shell.Complete(callId, null, Fail.Canceled(queued, cancellationToken));
        }

        if (_queue.Count > 0)
        {
            // The next tick passes the place on. The queued calls may be about to be cancelled too.
            alarm.Set(TimeSpan.Zero);
        }
    }

    /// <summary>Ends the calls that wait longer than the client's timeout. From now on, watches and event readers end instead of waiting.</summary>
    public void CancelWaits()
    {
        _watches.Stop();
        foreach (long callId in Ids())
        {
            if (_watches.WaitsLong(_calls.Find(callId) ?? _queue.Find(callId)))
            {
                Cancel(callId, CancellationToken.None);
            }
        }
    }

    /// <summary>Ends all calls. The end of the connections tells the nodes.</summary>
    public void CancelAll()
    {
        _isClosing = true;
        foreach (long callId in Ids())
        {
            Cancel(callId, CancellationToken.None);
        }
    }

    /// <summary>Ends all calls, and sends the last releases to the leaders that are connected. It does not wait for their answers.</summary>
    public void Close(TimeSpan now)
    {
        CancelAll();
        StartAll(_releases.TakeAll(now), now);
        CancelAll();
    }

    public void ReleaseDue(TimeSpan now)
    {
        if (_releases.Due <= now)
        {
            StartAll(_releases.TakeDue(now), now);
        }
    }

    /// <summary>
    /// Takes an answer. One that nobody waits for is late (its call has ended) or belongs to a refresh of the routes.
    /// False if it is nonsense: of another kind than the question, or from a node that was not asked. Nothing is done then.
    /// </summary>
    public bool TryAnswer(NodeLink link, long correlation, Frame answer, TimeSpan now)
    {
        if (!_inFlight.TryGetValue(correlation, out PendingCall? call))
        {
            return true;
        }

        if (call.Link != link || (answer.Kind != call.Request.AnswerKind && answer is not AccessDenied))
        {
            return false;
        }

        _inFlight.Remove(correlation);
        call.Answered();
        if (Watches.IsUnchanged(call, answer))
        {
            routes.LearnLeader(call.Group, link.NodeName!);
            Renew(call, now);
            return true;
        }

        NoteRefusal(call, link, answer, now);
        answer = call.IsTranslated && answer is CallResult { Status: CallStatus.Done } done ? TranslateBack(call, link, done) : answer;
        Verdict verdict = AnswerJudge.Judge(call, answer, link);
        switch (verdict.Kind)
        {
            case VerdictKind.End when call.Request is RingRequest lookup && answer is Routes table:
                EndLookup(call, lookup, table, now);
                break;
            case VerdictKind.End when RetriesAbort(call, answer, now):
                _releases.OnStartedOver(call.StartOver());
                Pause(call, now);
                break;
            case VerdictKind.End:
                if (verdict.IsFromLeader && call.PassedTo != link.NodeName)
                {
                    routes.LearnLeader(call.Group, link.NodeName!);
                }

                End(call, verdict.Error is null ? answer : null, verdict.Error);
                break;
            case VerdictKind.NewSession:
                call.Session!.Retire();
                call.Reidentify();
                Place(call, now);
                break;
            case VerdictKind.Redirect or VerdictKind.TryElsewhere or VerdictKind.PauseHere or VerdictKind.AwaitDeadline:
                TryAgain(call, link, verdict, now);
                break;
        }

        AdvanceQueue(now);
        return true;
    }

    /// <summary>The link has ended: what was in flight on it must go elsewhere, unless it may have crashed the node.</summary>
    public void OnDown(NodeLink link, TimeSpan now, bool isUnreadable)
    {
        foreach (PendingCall call in _inFlight.Values.Where(call => call.Link == link).ToArray())
        {
            // The frame may be in the node's hands or still on its way there: from here on only a retry under the same id can tell.
            LoseSightOf(call);
            call.UnreadableAnswers += isUnreadable ? 1 : 0;
            call.Tried(link.NodeName!, $"the connection ended: {link.Problem}");
            routes.ForgetLeader(call.Group, link.NodeName!);
            if (LongReads.MayHaveCrashed(call, link))
            {
                End(call, null, Fail.MayHaveCrashed(call, link));
            }
            else
            {
                _waiting.Add(call);
            }
        }

        PlaceWaiting(now);
    }

    /// <summary>A routing table came: what waited for one goes on now. So do the calls that have waited out the pause of a split.</summary>
    public void OnTable(TimeSpan now, bool hasSplit)
    {
        IEnumerable<PendingCall> paused = hasSplit ? _waiting.Where(call => call.Rounds > 0 && call.NotBefore < call.Deadline) : [];
        foreach (PendingCall call in paused.Where(call => call.Request.Poll is null))
        {
            call.ForgetRounds();
            call.NotBefore = now;
        }

        foreach (PendingCall call in _waiting.Where(call => call.WaitsForRoutes))
        {
            call.NotBefore = now;
        }

        PlaceWaiting(now);
    }

    /// <summary>Tries to place what waits and has no pause ahead.</summary>
    public void PlaceWaiting(TimeSpan now)
    {
        foreach (PendingCall call in _waiting.Where(call => call.NotBefore <= now).ToArray())
        {
            // Placing one may end another by ending a link on the way.
            if (_waiting.Remove(call))
            {
                Place(call, now);
            }
        }

        AdvanceQueue(now);
    }

    public void EndOverdue(TimeSpan now)
    {
        foreach (PendingCall call in _calls.Overdue(now))
        {
            if (TryExtend(call, now))
            {
                continue;
            }

            if (MayBeExtended(call))
            {
                Withdraw(call);
            }

            bool isUnanswered = call.Link is not null;
            LoseSightOf(call);
            IReadOnlyList<string> members = _placer.MembersFor(call.Request);
            bool isTransient = MayPass(call, members);
            if (call.Request.AwaitsChange && isTransient && _placer.IfRingIsGone(call, members) is null)
            {
                Renew(call, now);
                continue;
            }

            Exception error = isUnanswered || call.MayBeApplied
                ? Fail.TimedOut(call, isTransient)
                : _placer.IfRingIsGone(call, members) ?? Fail.Unavailable(call, members, links, routes, isTransient);
            End(call, null, error);
        }
    }

    /// <summary>Sets when the next call is due.</summary>
    public void SetDue(TimeSpan now)
    {
        _calls.SetDue(alarm);
        alarm.Set(_queue.NextExpiry);
        alarm.Set(_releases.Due);
        foreach (PendingCall call in _waiting)
        {
            alarm.SetIfAhead(call.NotBefore, now);
        }
    }

    private long[] Ids() => [.. _calls.Ids(), .. _queue.Ids];

    /// <summary>Such a call tells the node a later deadline than its own, so it must be withdrawn when it times out.</summary>
    private bool MayBeExtended(PendingCall call) =>
        settings is { ExcusesDelay: not null, HasDefaultTimeout: true }
        && call.Request is KeyedRequest { HasClientTimeout: true, AwaitsChange: false };

    /// <summary>The call stays in flight. A second attempt of a query would run its handler, and stop at the breakpoint, again.</summary>
    private bool TryExtend(PendingCall call, TimeSpan now)
    {
        if (!MayBeExtended(call) || now - call.Start > ClientSettings.LongestPause || !settings.ExcusesDelay!(settings.Timeout))
        {
            return false;
        }

        // The table keeps its own alarm for the deadlines of polls.
        _calls.Remove(call);
        call.Extend(now, settings.Timeout);
        _calls.Add(call);
        return true;
    }

    private bool RetriesAbort(PendingCall call, Frame answer, TimeSpan now)
    {
        if (answer is CallResult { Status: CallStatus.Aborted })
        {
            // A pause aborts the transactions that wait for locks. They need time to run again.
            _ = TryExtend(call, now);
        }

        return AnswerJudge.RetriesAbort(call, answer, now);
    }

    private void Withdraw(PendingCall call)
    {
        if (call is { Request: KeyedRequest { Poll: null }, Link: { } link } && !_isClosing)
        {
            // If this is lost, the node stops waiting at the call's deadline.
            shell.Send(link.Id, new CancelCall(call.Correlation, call.Group));
        }
    }

    private void Start(PendingCall call, TimeSpan now)
    {
        _calls.Add(call);
        if (_watches.IsStopped(call))
        {
            Cancel(call.Id, CancellationToken.None);
            return;
        }

        alarm.Set(call.Deadline);
        Place(call, now);
    }

    private void StartAll(List<PendingCall> releases, TimeSpan now)
    {
        foreach (PendingCall release in releases)
        {
            Start(release, now);
        }
    }

    /// <summary>Not part of <see cref="End"/>, where queued calls that fail at once would recurse.</summary>
    private void AdvanceQueue(TimeSpan now)
    {
        while (_queue.FindExpired(now) is { } expired)
        {
            _queue.Remove(expired);
            shell.Complete(expired.Id, null, Fail.QueuedTooLong(expired, _calls.Plain, _queue.Count));
        }

        while (_queue.TakeNext() is { } next)
        {
            Start(next, now);
        }
    }

    /// <summary>Whether a retry of an overdue call may succeed. One unreadable answer may have been that of another call.</summary>
    private bool MayPass(PendingCall call, IReadOnlyList<string> members) =>
        !links.AreAllRefused && call.UnreadableAnswers < 2 && call.Halted?.IsSupersetOf(members) != true;

    private void NoteRefusal(PendingCall call, NodeLink link, Frame answer, TimeSpan now)
    {
        if (answer is CallResult { Status: CallStatus.SessionExpired, Value.Length: sizeof(long) } expired)
        {
            sessions.OnRefused(call.Group, BinaryPrimitives.ReadInt64LittleEndian(expired.Value.Span), now);
        }

        if (answer is CallResult { Status: CallStatus.NoQuorum or CallStatus.NotLeader, Code: CallResult.HaltedCode })
        {
            (call.Halted ??= []).Add(link.NodeName!);
        }
    }

    /// <summary>One table without the ring proves nothing, because its node may lag. The placer decides whether it is missing.</summary>
    private void EndLookup(PendingCall call, RingRequest lookup, Routes answer, TimeSpan now)
    {
        if (routes.Ring(lookup.Ring) is null)
        {
            Place(call, now);
        }
        else
        {
            End(call, answer with { Table = routes.Table }, null);
        }
    }

    /// <summary>Starts a poll over, unnoticed by its caller.</summary>
    private void Renew(PendingCall poll, TimeSpan now)
    {
        _calls.Remove(poll);
        _waiting.Remove(poll);
        Begin(poll.Id, poll.Request, now);
    }

    private void TryAgain(PendingCall call, NodeLink link, Verdict verdict, TimeSpan now)
    {
        string node = link.NodeName!;
        if (verdict.MayBeApplied)
        {
            call.LoseSight();
        }

        call.Tried(node, verdict.Note);
        call.Hint = null;
        if (verdict.Kind is VerdictKind.PauseHere or VerdictKind.AwaitDeadline)
        {
            Pause(call, now);
            call.NotBefore = verdict.Kind == VerdictKind.AwaitDeadline ? call.Deadline : call.NotBefore;
            return;
        }

        if (!verdict.IsFromLeader)
        {
            routes.ForgetLeader(call.Group, node);
        }

        if (verdict.Hint is string hint && hint != node && call.HopsInRound < AnswerJudge.MaxHopsInRound)
        {
            call.HopsInRound++;
            call.Hint = hint;
            call.PassedTo ??= verdict.IsFromLeader && !call.IsCommand ? hint : null;
            routes.LearnLeader(call.Group, verdict.IsFromLeader ? node : hint);
        }

        if (verdict.WantsRoutes || (call.Hint is not null && routes.AddressOf(call.Hint) is null))
        {
            refresh.Want(now, correlations);
        }

        Place(call, now);
    }

    private void Place(PendingCall call, TimeSpan now)
    {
        WireFormat.Require(call.Link is null && _calls.Find(call.Id) == call);
        call.WaitsForRoutes = false;
        while (call.NotBefore <= now)
        {
            Placement placement = _placer.Place(call, now);
            switch (placement.Kind)
            {
                case PlacementKind.Send when TrySend(call, placement, now):
                    return;
                case PlacementKind.Send:
                    // The link took nothing; the call has noted that and goes to the next candidate.
                    continue;
                case PlacementKind.Fail:
                    End(call, null, placement.Error);
                    if (call.Request is ToolRequest { ReleasesIn: int parent } release && placement.Error is DikeException { IsOfOldLayout: true })
                    {
                        StartAll(_releases.TakeAfterSplit(parent, release.Releases, now), now);
                    }

                    return;
                case PlacementKind.WantRoutes:
                    refresh.Want(now, correlations);
                    call.WaitsForRoutes = true;
                    call.NotBefore = now + RouteRefresh.Pause;
                    break;
                case PlacementKind.EndRound when call.Mismatch is var (link, reason):
                    End(call, null, Fail.Mismatch(call, call.OutcomeIfNotNow, reason, link));
                    return;
                case PlacementKind.EndRound:
                    refresh.Want(now, correlations);
                    Pause(call, now);
                    return;
                case PlacementKind.Wait:
                    links.SetDue(now, alarm);
                    _waiting.Add(call);
                    return;
            }
        }

        _waiting.Add(call);
        alarm.Set(call.NotBefore);
    }

    private void Pause(PendingCall call, TimeSpan now)
    {
        call.StartRound();
        call.NotBefore = call.Request.Poll is null ? now + links.Pause(Math.Min(call.Rounds - 1, 3)) : _watches.RetryAt(call, now);
        _waiting.Add(call);
        alarm.Set(call.NotBefore);
    }

    /// <summary>Lets the call wait for the node's routing table. False if a fresh table did not confirm the route either.</summary>
    private bool TryAwaitTable(PendingCall call, NodeLink link, RingRoute ring, TimeSpan now)
    {
        bool isAnswered = call.Confirming is var (asked, tables) && asked == link.Routes && asked.Tables > tables;
        if (isAnswered || !refresh.TryAsk(link, now, correlations))
        {
            call.Tried(link.NodeName!, isAnswered ? $"does not know the ring '{ring.Name}'" : "its connection takes no more at the moment");
            (call.Hint, call.Confirming) = (null, null);
            return false;
        }

        call.Confirming = (link.Routes, link.Routes.Tables);
        _waiting.Add(call);
        return true;
    }

    // True if the call is in flight, has ended, or waits for the node to confirm its route.
    private bool TrySend(PendingCall call, Placement placement, TimeSpan now)
    {
        NodeLink link = placement.Link!;
        if (Translate(call, link, placement.Group) is not { } request)
        {
            return false;
        }

        if (CallRetention.IfTooLong(call, link) is { } tooLong)
        {
            End(call, null, tooLong);
            return true;
        }

        if (_placer.Unconfirmed(call.Request, link) is { } ring)
        {
            return TryAwaitTable(call, link, ring, now);
        }

        return TrySendFrame(call, request, placement, link, now);
    }

    /// <summary>The request in the node's layout. Null if it cannot take the call; the others may have another build.</summary>
    private CallRequest? Translate(PendingCall call, NodeLink link, int group)
    {
        if (call.Request is ToolRequest { Below: var (level, make) } tool && link.FeatureLevel < level)
        {
            return tool with { Make = make };
        }

        try
        {
            return call.Request is KeyedRequest keyed && link.Contracts is { } node ? CallTranslation.ToNode(keyed, node) : call.Request;
        }
        catch (MigrationException mismatch)
        {
            return Unfit(mismatch.Message);
        }

        CallRequest? Unfit(string reason)
        {
            // A node that is never asked gives no hint. Each round fetches a table, so that names the leader instead.
            bool isLeader = call.Hint == link.NodeName || (call.Rounds > 1 && routes.ListedLeaderOf(group) == link.NodeName);
            call.Unfit(link, reason, isLeader);
            return null;
        }
    }

    /// <summary>The answer in the caller's layout.</summary>
    private static CallResult TranslateBack(PendingCall call, NodeLink link, CallResult done)
    {
        try
        {
            return done with { Value = CallTranslation.ToCaller((KeyedRequest)call.Request, link.Contracts!, done.Value) };
        }
        catch (Exception error) when (error is MigrationException or InvalidFrameException)
        {
            return CallTranslation.Unreadable(done, call.IsCommand, error);
        }
    }

    private bool TrySendFrame(PendingCall call, CallRequest request, Placement placement, NodeLink link, TimeSpan now)
    {
        if (call.IsCommand && call.CommandId == CommandId.None)
        {
            Session session = sessions.Current(placement.Group, now);
            call.Identify(session.Next(), session);
        }

        long correlation = correlations.Next();
        TimeSpan left = call.Deadline - now + (MayBeExtended(call) ? ClientSettings.LongestPause : TimeSpan.Zero);
        int timeoutMs = (int)Math.Max(1, left.TotalMilliseconds);
        Frame frame = CallFrames.Of(call, request, correlation, placement.Group, timeoutMs, LongReads.PassOf(call, link));
        if (frame is Call large && Fail.IfTooLarge(large, link.MaxFrameBytes, nameof(Call.Arguments)) is Exception tooLarge)
        {
            End(call, null, tooLarge);
            return true;
        }

        if (!shell.Send(link.Id, frame))
        {
            call.Tried(link.NodeName!, "its connection takes no more at the moment");
            call.Hint = null;
            return false;
        }

        call.Sent(link, correlation, placement.Group, now);
        call.IsTranslated = !ReferenceEquals(request, call.Request) && request is KeyedRequest and not { Extras.CallerSchema: not null };
        shell.Attempted(call.Id, link);
        _inFlight.Add(correlation, call);
        alarm.Set(LinkTable.DueOf(link));
        return true;
    }

    private void LoseSightOf(PendingCall call)
    {
        if (call.Link is not null)
        {
            _watches.Withdraw(call);
            _inFlight.Remove(call.Correlation);
            call.LoseSight();
        }
    }

    private void End(PendingCall call, Frame? reply, Exception? error)
    {
        WireFormat.Require(call.Link is null);
        bool isKnown = _calls.Remove(call);
        WireFormat.Require(isKnown);
        if (_waiting.Count > 0)
        {
            // Only then: the first hash code of an object is dear.
            _waiting.Remove(call);
        }

        if (call.Request is ToolRequest { ReleasesIn: int group })
        {
            _releases.OnReleaseEnded(group);
            return;
        }

        if (call.Request.Poll is null)
        {
            _queue.Free(call);
        }

        if (call.Session is Session session)
        {
            _releases.OnCommandEnded(call, session, reply, error);
        }

        shell.Complete(call.Id, reply, error);
    }
}
