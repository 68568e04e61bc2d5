using System.Text.Json;
using Dike.Workflows;
using static System.FormattableString;

namespace Dike.Cli.Workflows;

/// <summary>Applies the current <c>KeepFor</c> to the instances of a ring that have ended. It is safe to run again.</summary>
internal sealed class WorkflowExpiryJob(Terminal terminal, bool json)
{
    private const int MaxInFlight = 32;

    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(WorkflowRing ring, CancellationToken cancellationToken)
    {
        long count = 0;
        IAsyncEnumerable<WorkflowRow> ended = ring.ScanAsync().Where(row => row.Status.Phase is WorkflowPhase.Completed or WorkflowPhase.Cancelled);
        await foreach (WorkflowRow[] page in ended.Chunk(MaxInFlight).WithCancellation(cancellationToken))
        {
            await Task.WhenAll(page.Select(row => ApplyAsync(ring, row.Key)));
            count += page.Length;
        }

        string line = Invariant($"{ring.Name}: KeepFor now applies to {count:N0} instances that have ended. Those past it are forgotten.");
        terminal.WriteReport(json, Invariant($$"""{"ring":"{{JsonEncodedText.Encode(ring.Name)}}","instances":{{count}}}"""), [line]);
        return ExitCode.Done;
    }

    private static async Task ApplyAsync(WorkflowRing ring, string key)
    {
        try
        {
            await ring.ApplyRetentionAsync(key);
        }
        catch (CommandRejectedException gone) when (gone.RejectionCode is "not-ended" or "not-found")
        {
            // The key has expired or started again since the scan.
        }
    }
}
