using System.Text.Json;
using Dike.Client;
using Dike.Workflows;

namespace Dike.Cli.Workflows;

/// <summary>Counts all instances page by page, and prints the first selected ones as they arrive.</summary>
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
        _list.Counts[ring.Name] = Enum.GetValues<WorkflowPhase>().ToDictionary(one => one, _ => 0L);
        try
        {
            await foreach (WorkflowRow row in ring.ScanAsync())
            {
                Add(row);
            }
        }
        catch (DikeException error)
        {
            _list.Problems.Add($"The list and the counts are incomplete. {error.Message}");
        }
    }

    private void Add(WorkflowRow row)
    {
        _list.Counts[row.Ring][row.Status.Phase]++;
        if (phase is not null && row.Status.Phase != phase)
        {
            return;
        }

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
