using System.Text.Json;
using Dike.Client;
using static System.FormattableString;

namespace Dike.Cli.Scaling;

/// <summary>The work and output of <c>rings split</c> and <c>rings separate</c>. Each method returns an <see cref="ExitCode"/>.</summary>
internal sealed class SplitJob(Terminal terminal, IDikeAdmin admin, string ring, bool json, CancellationToken cancellationToken)
{
    private static readonly TimeSpan DefaultTimeout = new DikeClientOptions().Timeout;

    /// <summary>Whether the ring only leaves its shared log. The count is 1 then.</summary>
    public bool Separates { get; init; }

    private string HowToFollow => $"'dike status' shows it, and 'dike rings split {ring} --cancel' cancels it.";

    public async Task<int> EstimateAsync(int count) => Report(await PlanAsync(count, await admin.Cluster.GetStatusAsync(cancellationToken)));

    public async Task<int> SplitAsync(int count, bool isConfirmed, bool waits)
    {
        ClusterStatus status = await admin.Cluster.GetStatusAsync(cancellationToken);
        SplitDocument plan = await PlanAsync(count, status);
        if (plan.IsDone)
        {
            return Report(plan);
        }

        // The same command again only follows the split, so it needs no second confirmation.
        bool isUnderWay = status.Split is { Phase: < DikeSplitPhase.Done } split && (split.Ring, split.ToPartitions) == (ring, count);
        if (plan.ExpectedPauseSeconds >= DefaultTimeout.TotalSeconds && !isConfirmed && !isUnderWay)
        {
            return Report(plan with { Message = $"{plan.Message} Nothing was changed: add --yes to split it." }, isSuccess: false);
        }

        await terminal.Error.WriteLineAsync(PlainText.Escape(plan.Message));
        try
        {
            var cluster = (ClusterAdminClient)admin.Cluster;
            await (Separates ? cluster.OrderSeparationAsync(ring, cancellationToken) : cluster.OrderSplitAsync(ring, count, cancellationToken));
        }
        catch (OperationCanceledException)
        {
            return Report(plan with { Message = $"Interrupted. The split may have begun. If so, {HowToFollow}" }, isSuccess: false);
        }

        string continues = $"The split continues in the cluster. {HowToFollow}";
        if (!waits)
        {
            return Report(plan with { Message = continues });
        }

        SplitDocument result = await FollowAsync(plan, continues);
        return Report(result, result.IsDone);
    }

    public async Task<int> CancelAsync()
    {
        await admin.Cluster.CancelSplitAsync(ring, cancellationToken);
        var result = new OrderDocument(true, $"The split of ring '{ring}' is cancelled, and the ring keeps its partitions.");
        terminal.Output.WriteLine(json ? JsonSerializer.Serialize(result, ReportJson.Readable.OrderDocument) : result.Message);
        return ExitCode.Done;
    }

    /// <exception cref="CommandRejectedException">The ring does not exist, or cannot get this count.</exception>
    private async Task<SplitDocument> PlanAsync(int count, ClusterStatus status)
    {
        int before = status.Partitions.Count(one => one.Ring == ring);
        if (Separates && before > 0 && !SplitOutcome.SharesLog(status, ring))
        {
            return new(true, $"Ring '{ring}' shares no log.", ring, before, before, 0);
        }

        if (before == count && !Separates)
        {
            return new(true, Invariant($"The partition count of ring '{ring}' is {count} already."), ring, before, count, 0);
        }

        double seconds = Math.Round((await admin.Cluster.EstimateSplitPauseAsync(ring, count, cancellationToken)).TotalSeconds, 1);
        string change = Separates ? $"Separating ring '{ring}'" : Invariant($"Splitting ring '{ring}' from {before} into {count} partitions");
        string message = Invariant($"{change} makes its calls wait for about {seconds:F1} s.");
        if (seconds >= DefaultTimeout.TotalSeconds)
        {
            message += Invariant($" Calls with the default timeout of {DefaultTimeout.TotalSeconds} s would fail meanwhile.");
        }

        return new(false, message, ring, before, count, seconds);
    }

    private async Task<SplitDocument> FollowAsync(SplitDocument plan, string continues)
    {
        int count = plan.ToPartitions;
        var progress = new ThrottledProgress<DikeRingSplit>(terminal.Error, SplitText.StepOf);
        ClusterStatus end;
        try
        {
            end = await admin.Cluster.WaitAsync(status => SplitOutcome.HasEnded(status, ring, count, progress), null, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return plan with { Message = $"Interrupted. {continues}" };
        }
        catch (DikeException error)
        {
            return plan with { Message = $"{continues} Reading the status failed: {error.Message}" };
        }

        if ((Separates ? SplitOutcome.FindFailureToSeparate(end, ring) : SplitOutcome.FindFailure(end, ring, count)) is { } failure)
        {
            return plan with { Message = failure };
        }

        string spread = end.MovesLeft > 0 ? " They spread over the nodes by themselves: see 'dike rebalance status'." : "";
        string result = Separates ? "a log of its own." : Invariant($"{count} partitions.{spread}");
        return plan with { IsDone = true, Message = $"Ring '{ring}' has {result}" };
    }

    private int Report(SplitDocument result, bool isSuccess = true)
    {
        if (json)
        {
            terminal.Output.WriteLine(JsonSerializer.Serialize(result, ReportJson.Readable.SplitDocument));
        }
        else
        {
            (isSuccess ? terminal.Output : terminal.Error).WriteLine(PlainText.Escape(result.Message));
        }

        return isSuccess ? ExitCode.Done : ExitCode.Failed;
    }
}
