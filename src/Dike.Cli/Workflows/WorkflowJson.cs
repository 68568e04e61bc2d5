using System.Text.Json;
using System.Text.Json.Serialization;
using Dike.Workflows;

namespace Dike.Cli.Workflows;

internal sealed record WorkflowRow(string Ring, string Key, WorkflowStatus Status);

/// <summary>What <c>workflows list</c> has found. The counts are by ring, and include the instances that are not selected.</summary>
internal sealed record WorkflowList(List<WorkflowRow> Instances, Dictionary<string, Dictionary<WorkflowPhase, long>> Counts, List<string> Problems)
{
    public long Omitted { get; set; }
}

internal sealed record WorkflowDetails(string Ring, string Key, WorkflowStatus Status, WorkflowStep[] Steps, DikeOutboxEntry[] Outbox, string? Note);

/// <summary>Writes the documents of <c>dike workflows</c>, and reads the rendered results of a workflow's queries.</summary>
[JsonSourceGenerationOptions(UseStringEnumConverter = true)]
[JsonSerializable(typeof(WorkflowList))]
[JsonSerializable(typeof(WorkflowDetails))]
[JsonSerializable(typeof(CodeUse[]))]
internal sealed partial class WorkflowJson : JsonSerializerContext
{
    public static WorkflowJson Readable { get; } = new(new JsonSerializerOptions(ReportJson.Readable.Options) { PropertyNameCaseInsensitive = true });
}
