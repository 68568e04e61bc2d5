using System.Collections.Immutable;
using Dike.Node.Groups.Messages;
using Dike.Paxos;
using Dike.Testing.Simulation;

namespace Dike.Testing.Swarm;

/// <summary>Draws what is aimed at moments of the protocol: leaders cut off, kinds of messages lost, candidates with different logs, old frames and crashes at the wrong time.</summary>
internal static class AimedFaults
{
    private const int IsolationVariants = 6;

    private const int Crashes = 5;

    private const int CrashInInstall = 0;

    private const int CrashInRecovery = 1;

    /// <summary>Two clocks at these ends run apart by less than the 10 % that leases allow for.</summary>
    private const double SlowestClock = 0.955;

    private const double FastestClock = 1.045;

    /// <summary>What is sent under load and at elections; the others now and then.</summary>
    private static readonly ImmutableArray<MessageKind> Frequent =
    [
        MessageKind.Prepare, MessageKind.Promise, MessageKind.AcceptSync, MessageKind.Accept, MessageKind.Accepted, MessageKind.Decide, MessageKind.ConfirmRead,
        MessageKind.ReadConfirmed, MessageKind.PullLog, MessageKind.LogChunk,
    ];

    public static IEnumerable<PlannedFault> DrawLeaderIsolation(FaultDraw draw) => draw.Several(2, 8, () => draw.Window(300, 5_000) with
    {
        Variant = draw.Random.Next(IsolationVariants),
        Rate = draw.Chance(0.5) ? 1 : draw.Chance(0.5) ? SlowestClock : draw.EvenRate(SlowestClock, FastestClock),
    });

    /// <summary>One at least of what is sent all the time, in all directions.</summary>
    public static IEnumerable<PlannedFault> DrawMessageLoss(FaultDraw draw)
    {
        yield return draw.Window(1_000, 8_000) with { Variant = (long)(draw.Chance(0.5) ? MessageKind.Accept : MessageKind.Accepted) };
        foreach (PlannedFault window in draw.Several(2, 9, () => draw.Window(500, 8_000) with { Variant = Ordinal(draw) }))
        {
            (int from, int to) = draw.Chance(0.6) ? draw.Link() : (-1, -1);
            yield return window with { Node = from, Other = to };
        }
    }

    public static IEnumerable<PlannedFault> DrawCompetingCandidates(FaultDraw draw) =>
        draw.Several(1, 3, () => draw.Window(3_000, 15_000) with { Variant = draw.Random.Next(2) });

    public static IEnumerable<PlannedFault> DrawReplay(FaultDraw draw) => draw.Several(1, 3, () => draw.Window(2_000, 20_000) with { Variant = draw.Random.Next(2) });

    /// <summary>One at least during a recovery, for which nothing has to happen first.</summary>
    public static IEnumerable<PlannedFault> DrawCrash(FaultDraw draw)
    {
        yield return draw.Window(100, 3_000) with { Node = draw.Node(), Variant = CrashInRecovery };
        foreach (PlannedFault window in draw.Several(1, 5, () => draw.Window(100, 3_000)))
        {
            int variant = draw.Random.Next(Crashes);
            long length = variant == CrashInInstall ? Math.Min(window.LengthMs + 2_000, draw.Shape.UntilMs - window.AtMs) : window.LengthMs;
            yield return window with { LengthMs = length, Node = draw.Node(), Variant = variant };
        }
    }

    private static long Ordinal(FaultDraw draw)
    {
        if (draw.Chance(0.75))
        {
            return (long)Frequent[draw.Random.Next(Frequent.Length)];
        }

        // The machine of plans has no revisions and no records on disk, so its replicas send none of the later kinds.
        IEnumerable<GroupMessageKind> ofGroups = Enum.GetValues<GroupMessageKind>().Where(kind => kind < GroupMessageKind.DeployReport);
        long[] all = [.. Enum.GetValues<MessageKind>().Select(kind => (long)kind), .. ofGroups.Select(kind => (long)kind)];
        return all[draw.Random.Next(all.Length)];
    }
}
