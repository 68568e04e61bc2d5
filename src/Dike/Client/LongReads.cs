using Dike.Wire;

namespace Dike.Client;

/// <summary>The client's rules for reads that keep a node busy, or end it.</summary>
internal static class LongReads
{
    /// <summary>Whether a call may be why a link has ended or gone silent, and must not reach another node.</summary>
    /// <remarks>A command must be repeated, because only that tells its outcome. A scan runs on many keys.</remarks>
    public static bool MayHaveCrashed(PendingCall call, NodeLink link) =>
        call.Request is KeyedRequest { Method.IsQuery: true } read && link.RunningReads.Any(running =>
            running.Machine == read.Machine && running.Method == read.Method.Tag
            && (read.Aim?.Scan is not null || running.KeyMark == RunningRead.MarkOf(read.Key)));

    /// <summary>A notice that cannot be read names none.</summary>
    public static IReadOnlyList<RunningRead> In(CallResult notice)
    {
        try
        {
            return RunningRead.In(notice);
        }
        catch (InvalidFrameException)
        {
            return [];
        }
    }

    /// <summary>A call is passed on at most once. If the follower cannot serve it, the leader must.</summary>
    public static ReadPass PassOf(PendingCall call, NodeLink link)
    {
        bool isReport = call.Request is KeyedRequest { Method: { IsQuery: true, IsProcedure: true }, Consistency: Consistency.Linearizable };
        if (!isReport || link.FeatureLevel < FeatureLevels.PassedReports)
        {
            return ReadPass.None;
        }

        if (call.PassedTo is null)
        {
            return ReadPass.Allowed;
        }

        return call.PassedTo == link.NodeName && call.Hint == link.NodeName ? ReadPass.Passed : ReadPass.None;
    }
}
