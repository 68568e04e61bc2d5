using System.Text.Json;
using Dike.Client;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Inspection;

internal sealed record ListedWorkflow(string Key, WorkflowStatus Status);

/// <summary>Counts and lists the instances of a ring by phase. It reads the <see cref="WorkflowIndex"/>, and only the states that it lists.</summary>
internal sealed class WorkflowListing(KeyChannel channel, ContractSheet sheet, CancellationToken cancellationToken)
{
    private readonly ContractLine _status = sheet.Find(LineKind.Command, GeneratedCommands.StatusQuery)!;

    /// <exception cref="DikeException">A partition does not answer.</exception>
    public async Task<Dictionary<WorkflowPhase, long>> CountAsync()
    {
        WorkflowPhase[] phases = Enum.GetValues<WorkflowPhase>();
        long[] counts = await Task.WhenAll(phases.Select(phase => ScanOf(phase, ScanKind.IndexKeys).CountAsync())).ConfigureAwait(false);
        return phases.Zip(counts).ToDictionary();
    }

    /// <summary>The instances in a phase. The one that has changed last comes first.</summary>
    public IndexScan<ListedWorkflow> In(WorkflowPhase phase) => ScanOf(phase, ScanKind.IndexValues);

    /// <summary>One page of <see cref="In"/>.</summary>
    public Task<DikeKeyPage<ListedWorkflow>> ReadPageAsync(WorkflowPhase phase, int size, string? cursor) =>
        In(phase).ReadPageAsync(size, cursor, cancellationToken);

    private IndexScan<ListedWorkflow> ScanOf(WorkflowPhase phase, ScanKind kind)
    {
        Layout layout = LayoutReader.For(sheet).Result(_status);
        return new IndexScan<ListedWorkflow>(
            channel.Shell,
            channel.RequestOf(PublishedCalls.ContractOf(_status), default),
            kind,
            new IndexQuery(WorkflowIndex.Definition, [(byte)phase]).Descending(),
            (key, value) => new(key, JsonRenderer.RenderExactly(layout, value).Deserialize(InspectionJson.Default.WorkflowStatus)!),
            cancellationToken);
    }
}
