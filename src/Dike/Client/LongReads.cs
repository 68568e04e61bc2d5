using Dike.Wire;

namespace Dike.Client;

/// <summary>The client's rules for reads that keep a node busy, or end it.</summary>
internal static class LongReads
{
    /// <summary>It takes a handler longer than this to use up a node's stack or memory, and an ordinary read is answered much sooner.</summary>
    private static readonly TimeSpan LeastFatal = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether a call that was in flight at a crash may have caused that, and must not reach another node.</summary>
    /// <remarks>A command must be repeated, because only that tells its outcome. A parked poll is always in flight for long.</remarks>
    public static bool MayHaveCrashed(PendingCall call, TimeSpan now) =>
        call.Request is KeyedRequest { Method.IsQuery: true } read && (!read.AwaitsChange || call.FollowsCrash)
        && read.Method.Tag != TransactionPart.Tag && read.Aim?.Scan is null or { NamesMethod: true }
        && now - call.SentAt >= LeastFatal;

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
