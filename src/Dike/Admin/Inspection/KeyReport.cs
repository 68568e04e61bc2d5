using System.Text.Json.Serialization;
using Dike.Workflows;

namespace Dike.Inspection;

/// <summary>What the dashboard and <c>dike state</c> show of a key. A list is null if the machine has no such thing.</summary>
internal sealed record KeyReport(string Ring, string Key, KeyState? State, string? StateError)
{
    public KeyNotice[] Notices { get; init; } = [];

    public WorkflowStatus? Workflow { get; init; }

    public Listed<StepRow>? Steps { get; init; }

    /// <summary>Null if the values of the workflow could not be read.</summary>
    public WorkflowValueRows? Values { get; init; }

    public required Listed<WorkRow> DeadLetters { get; init; }

    public required Listed<WorkRow> Pending { get; init; }

    public required Listed<TimerRow> Timers { get; init; }

    public Listed<EventRow>? Events { get; init; }
}

/// <summary>A list, and each reason why it may lack items.</summary>
internal sealed record Listed<T>(T[] Items, string[] Gaps)
{
    public Listed<T> Cut(int most, string gap) => Items.Length > most ? new(Items[..most], [gap, .. Gaps]) : this;
}

/// <summary>Something that holds up the whole key.</summary>
internal sealed record KeyNotice(string Title, string Text, RepairCommand[] Repairs);

internal sealed record StepRow(int Number, WorkflowStep Step)
{
    /// <summary>What it has returned, as JSON. Null if it has no value, or the instance has ended.</summary>
    public string? Value { get; init; }

    public string? Code { get; init; }

    public AttemptReport? Attempt { get; init; }
}

internal sealed record SignalRow(DateTimeOffset Time, string Name, string? Value, bool IsUnread);

/// <summary>The values of an instance that belong to no step.</summary>
internal sealed record WorkflowValueRows(string Input, string? Result, Listed<SignalRow> Signals);

internal sealed record WorkRow(DikeOutboxEntry Entry, string? Arguments, RepairCommand[] Repairs)
{
    public AttemptReport? Attempt { get; init; }

    public double AgeSeconds => Entry.Age.TotalSeconds;
}

internal sealed record TimerRow(string Method, string? Arguments, DateTimeOffset? Due, string? Every);

internal sealed record EventRow(DateTimeOffset Time, string Type, string? Data);

/// <summary>Reads the rendered results of a workflow's queries.</summary>
[JsonSourceGenerationOptions(UseStringEnumConverter = true, PropertyNameCaseInsensitive = true)]
[JsonSerializable(typeof(WorkflowStatus))]
[JsonSerializable(typeof(WorkflowStep[]))]
internal sealed partial class InspectionJson : JsonSerializerContext;
