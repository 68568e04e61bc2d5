using System.Text.Json;
using Dike.Client;
using Dike.Workflows;

namespace Dike.Cli.Workflows;

/// <summary>Counts all instances by their index, and prints the first selected ones as they arrive.</summary>
internal sealed class WorkflowListJob(Terminal terminal, WorkflowPhase? phase, int limit, bool json)
{
    private readonly WorkflowList _list = new([], [], []);

    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(IDikeClient client, string? ring, CancellationToken cancellationToken)
    {
        foreach (string name in ring is null ? await FindRingsAsync(client, cancellationToken) : [ring])
        {
            await ReadAsync(await WorkflowRing.FindAsync(client, name, cancellationToken));
        }

        terminal.WriteReport(json, JsonSerializer.Serialize(_list, WorkflowJson.Readable.WorkflowList), WorkflowText.SummaryOf(_list));
        return _list.Problems.Count == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    private async Task<List<string>> FindRingsAsync(IDikeClient client, CancellationToken cancellationToken)
    {
        List<string> names = [];
        foreach (RingRoute ring in (await client.Admin.GetCompleteRoutesAsync(ring: null, cancellationToken)).Rings)
        {
            if (ToolChannel.Of(client.Admin).Contract(ring.Machine) is not { } schema)
            {
                _list.Problems.Add($"Ring '{ring.Name}' was left out, because the node publishes no contract for '{ring.Machine}'.");
            }
            else if (WorkflowRing.HasWorkflow(schema))
            {
                names.Add(ring.Name);
            }
        }

        return names;
    }

    private async Task ReadAsync(WorkflowRing ring)
    {
        try
        {
            await (await TryCountAsync(ring) is { } counts ? ListAsync(ring, counts) : ScanAsync(ring));
        }
        catch (DikeException error)
        {
            _list.Problems.Add($"The list and the counts are incomplete. {error.Message}");
        }
    }

    /// <returns>Null if a leader cannot answer from the index.</returns>
    private static async Task<Dictionary<WorkflowPhase, long>?> TryCountAsync(WorkflowRing ring)
    {
        try
        {
            return await ring.Listing.CountAsync();
        }
        catch (DikeException)
        {
            // The scan reports a fault that lasts.
            return null;
        }
    }

    private async Task ListAsync(WorkflowRing ring, Dictionary<WorkflowPhase, long> counts)
    {
        _list.Counts[ring.Name] = counts;
        int before = _list.Instances.Count;
        IAsyncEnumerable<WorkflowRow> rows = phase is { } only
            ? ring.Listing.In(only).Select(one => new WorkflowRow(ring.Name, one.Key, one.Status))
            : ring.ScanAsync();
        await foreach (WorkflowRow row in rows.Take(limit - before))
        {
            Add(row);
        }

        if (_list.Instances.Count == limit)
        {
            long selected = counts.Where(one => phase is null || one.Key == phase).Sum(one => one.Value);
            _list.Omitted += Math.Max(0, selected - (limit - before));
        }
    }

    private async Task ScanAsync(WorkflowRing ring)
    {
        _list.Counts[ring.Name] = Enum.GetValues<WorkflowPhase>().ToDictionary(one => one, _ => 0L);
        await foreach (WorkflowRow row in ring.ScanAsync())
        {
            _list.Counts[row.Ring][row.Status.Phase]++;
            if (phase is null || row.Status.Phase == phase)
            {
                Add(row);
            }
        }
    }

    private void Add(WorkflowRow row)
    {
        if (_list.Instances.Count == limit)
        {
            _list.Omitted++;
            return;
        }

        _list.Instances.Add(row);
        if (!json)
        {
            terminal.Output.WriteLine(PlainText.Escape(WorkflowText.LineOf(row)));
        }
    }
}
