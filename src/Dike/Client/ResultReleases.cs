using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// Frees the results that groups keep for this client: notes in its session how each command has ended, and makes the calls that release results
/// when <see cref="ReleaseSchedule"/> finds them due. Owned by <see cref="CallFlow"/>, which must start every call that it gets from here.
/// </summary>
/// <remarks>A release takes no place in <see cref="CallQueue"/>. Its id is negative, because the shell numbers its calls from 1.</remarks>
internal sealed class ResultReleases(RouteCache routes, SessionSource sessions, Alarm alarm)
{
    private readonly ReleaseSchedule _schedule = new(alarm);
    private long _lastNumber;

    /// <summary>When <see cref="TakeDue"/> may have calls.</summary>
    public TimeSpan Due => _schedule.Due;

    /// <inheritdoc cref="ReleaseSchedule.UnderWay"/>
    public int UnderWay => _schedule.UnderWay;

    public List<PendingCall> TakeDue(TimeSpan now) => CallsOf(_schedule.TakeDue(now), now);

    /// <inheritdoc cref="ReleaseSchedule.TakeAll"/>
    public List<PendingCall> TakeAll(TimeSpan now) => CallsOf(_schedule.TakeAll(sessions.InUse), now);

    /// <summary>The calls that take the place of a release whose group was split.</summary>
    public List<PendingCall> TakeAfterSplit(int parent, ImmutableArray<SessionRelease> releases, TimeSpan now)
    {
        List<PendingCall> calls = [];
        AddCalls(calls, parent, releases, now);
        return calls;
    }

    /// <inheritdoc cref="ReleaseSchedule.Ended"/>
    public void OnReleaseEnded(int group) => _schedule.Ended(group);

    /// <summary>A command has left the session, to run again under another id.</summary>
    public void OnStartedOver(Session session) => _schedule.Note(session);

    /// <summary>Tells the session whether the caller may still ask for the result of a command that has ended.</summary>
    public void OnCommandEnded(PendingCall call, Session session, Frame? reply, Exception? error)
    {
        bool isUnknown = error is DikeException { Outcome: Outcome.Unknown } or DikeCanceledException { Outcome: Outcome.Unknown };
        if (isUnknown && call.Lapses)
        {
            session.Lapse(call.CommandId);
        }
        else if (isUnknown && !call.Request.HasIdempotencyKey)
        {
            session.Retire();
        }
        else if (isUnknown || error is DikeException { Outcome: Outcome.Applied })
        {
            // The result has not arrived, so it may be large.
            session.MarkAnswered(call.CommandId, ReleaseSchedule.IdleBytes);
        }
        else
        {
            session.MarkAnswered(call.CommandId, (reply as CallResult)?.Value.Length ?? 0);
        }

        if (error is null or CommandRejectedException or CommandFailedException)
        {
            session.MarkFreed(call.AcknowledgedBytes);
        }

        _schedule.Note(session);
    }

    private List<PendingCall> CallsOf(SortedDictionary<int, List<SessionRelease>> due, TimeSpan now)
    {
        List<PendingCall> calls = [];
        foreach ((int group, List<SessionRelease> releases) in due)
        {
            AddCalls(calls, group, [.. releases], now);

            // The schedule has counted the group as under way since it gave these out. From here on, it counts their calls.
            _schedule.Ended(group);
        }

        return calls;
    }

    private void AddCalls(List<PendingCall> calls, int group, ImmutableArray<SessionRelease> releases, TimeSpan now)
    {
        foreach (ToolRequest request in ReleaseRequests.Of(group, releases, (ulong)_lastNumber + 1, routes.Table))
        {
            _schedule.Began(request.ReleasesIn!.Value);
            calls.Add(new PendingCall(-(++_lastNumber), request, now + request.Timeout));
        }
    }
}
