using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Node.Shards;

/// <summary>The <see cref="OutputRunner"/> of a group's outbox.</summary>
internal sealed class OutboxOutputs(ShardSetup setup)
{
    private readonly Dictionary<string, long> _nextLineMs = [];

    public void Run(GroupHost host)
    {
        foreach (WorkAttempt attempt in host.Outputs.Attempts)
        {
            setup.Effects.Run(host.Description.Group, attempt);
        }

        foreach (WorkAttempt attempt in host.Outputs.CancelledAttempts)
        {
            setup.Effects.Cancel(attempt);
        }

        foreach (FailedWork failed in host.Outputs.FailedWork)
        {
            Log(failed, host.Description.Ring, host.Core.View.SteppedAtMs);
        }

        foreach (string warning in host.Outputs.ErasureWarnings)
        {
            OutboxLog.ErasureDropsWork(setup.Logger, setup.Identity.Name, host.Description.Ring, warning);
        }
    }

    private void Log(FailedWork failed, string ring, long nowMs)
    {
        if (nowMs < _nextLineMs.GetValueOrDefault(failed.Subject, long.MinValue))
        {
            return;
        }

        _nextLineMs[failed.Subject] = nowMs + HandlerFailureLog.IntervalMs;
        if (failed.Key is null)
        {
            OutboxLog.DeliveryFails(setup.Logger, setup.Identity.Name, ring, failed.Subject, failed.Reason);
        }
        else
        {
            OutboxLog.DeadLetter(setup.Logger, setup.Identity.Name, failed.Subject, failed.Key, ring, failed.Reason);
        }
    }
}
