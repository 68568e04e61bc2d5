using System.Runtime.InteropServices;
using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>
/// Converts a state, arguments or a result from the layout of one build to that of another, by name. Immutable. The factories never throw.
/// Those whose names start with For return null if the bytes mean the same to both builds.
/// </summary>
internal sealed class ValueConverter
{
    private readonly Conversion _conversion;

    private ValueConverter(Conversion conversion) => _conversion = conversion;

    /// <inheritdoc cref="ConversionPlanner.HasRefusal"/>
    public bool HasRefusal { get; private init; }

    /// <summary>The refusals that are certain wherever the changed part holds data. Others depend on the values.</summary>
    public string[] Obstacles { get; private init; } = [];

    /// <inheritdoc cref="Conversion.Limit"/>
    public string[] Limits { get; private init; } = [];

    /// <inheritdoc cref="Conversion.Doubt"/>
    public string[] Doubts { get; private init; } = [];

    /// <inheritdoc cref="Conversion.Added"/>
    public string[] Added { get; private init; } = [];

    /// <inheritdoc cref="Conversion.Deleted"/>
    public string[] Deleted { get; private init; } = [];

    /// <inheritdoc cref="Conversion.Conflict"/>
    public string[] Conflicts { get; private init; } = [];

    /// <inheritdoc cref="ConversionPlanner.Irreversible"/>
    public string? Irreversible { get; private init; }

    /// <inheritdoc cref="ConversionPlanner.Lapses"/>
    public string[] Lapses { get; private init; } = [];

    /// <inheritdoc cref="ConversionPlanner.Runners"/>
    public MachineSchema[] Runners { get; private init; } = [];

    private ValueConverter? IfNeeded => _conversion.Changes ? this : null;

    public static ValueConverter? ForState(MachineSchema from, MachineSchema to) => OfState(from, to).IfNeeded;

    public static ValueConverter? ForArguments(MachineSchema from, MachineSchema to, string method, bool isLenient = false) =>
        OfArguments(from, to, method, isLenient).IfNeeded;

    public static ValueConverter? ForResult(MachineSchema from, MachineSchema to, string method) => OfResult(from, to, method).IfNeeded;

    public static ValueConverter OfState(MachineSchema from, MachineSchema to)
    {
        if (from.Sheet.Head?.Scope != to.Sheet.Head?.Scope)
        {
            return Refusing($"The scope changes from {from.Sheet.Head?.Scope} to {to.Sheet.Head?.Scope}. Keep it, or give the machine a new name.");
        }

        if (from.Sheet.Find(LineKind.Snapshot, "") is null != to.Sheet.Find(LineKind.Snapshot, "") is null)
        {
            return Refusing("Only one of the builds implements ISnapshotState. Revert that change, or give the machine a new name.");
        }

        var planner = new ConversionPlanner(from, to);
        return Plan(planner, new LayoutReader(from, to).State(), new LayoutReader(to, from).State(), "The state", formatBytes: 1);
    }

    public static ValueConverter OfArguments(MachineSchema from, MachineSchema to, string method, bool isLenient = false) =>
        OfCall(new ConversionPlanner(from, to) { IsCall = true, IsLenient = isLenient }, method, (reader, line) => reader.Arguments(line));

    /// <summary>It drops the members that the target lacks.</summary>
    public static ValueConverter OfResult(MachineSchema from, MachineSchema to, string method) =>
        OfCall(new ConversionPlanner(from, to) { IsCall = true, IsLenient = true }, method, (reader, line) => reader.ResultAsMember(line));

    /// <summary>Converts the result of a method into a value of another machine.</summary>
    public static ValueConverter OfReply(MachineSchema from, ContractLine method, MachineSchema to, Layout value)
    {
        Layout result = new LayoutReader(from, to).ResultAsMember(method);
        var target = new Layout(result.Form, result.Type, "") { Label = result.Label, Members = [new LayoutMember("", 1, "", value)] };
        return Plan(new ConversionPlanner(from, to) { IsCall = true, IsLenient = true }, result, target, method.Name, formatBytes: 0);
    }

    /// <summary>Returns the bytes that the target build would write for the value.</summary>
    /// <exception cref="MigrationException">The value is malformed, or cannot be converted without a guess or a loss.</exception>
    public byte[] Convert(ReadOnlySpan<byte> value)
    {
        var output = new List<byte>(value.Length + (value.Length / 4) + 16);
        _conversion.Run(value, output);
        return [.. output];
    }

    public static ValueConverter Refusing(string message) => new(Conversion.Refusing(message)) { Obstacles = [message], Conflicts = [message] };

    private static ValueConverter OfCall(ConversionPlanner planner, string method, Func<LayoutReader, ContractLine, Layout> read)
    {
        (MachineSchema from, MachineSchema to) = (planner.From, planner.To);
        return from.Sheet.Find(LineKind.Command, method) is { } was && to.Sheet.Find(LineKind.Command, method) is { } now
            ? Plan(planner, read(new LayoutReader(from, to), was), read(new LayoutReader(to, from), now), method, formatBytes: 0)
            : Refusing($"Only one of the builds has {to.Sheet.Machine}.{method}.");
    }

    private static ValueConverter Plan(ConversionPlanner planner, Layout from, Layout to, string name, int formatBytes)
    {
        Conversion conversion = planner.Plan(from, to, new Site(name, ""));
        planner.Complete();

        // The length of a [MemoryPackable] value is known only to a build that has its type.
        bool canMeasure = !planner.To.Sheet.Lines.Any(line => line is { Kind: LineKind.Type, Fields: ["packable"] });
        return new(!conversion.Changes ? new() : Conversion.Of((value, output) =>
        {
            // This checks all lengths, tags and the depth, which the conversions rely on.
            if (value.Length < formatBytes || formatBytes + from.Measure(value[formatBytes..]) != value.Length)
            {
                throw from.Malformed();
            }

            output.AddRange(value[..formatBytes]);
            conversion.Run(value[formatBytes..], output);
            ReadOnlySpan<byte> made = CollectionsMarshal.AsSpan(output)[formatBytes..];
            MigrationException.Assert(!canMeasure || to.Measure(made) == made.Length, "the converted bytes do not have the target's layout");
        }))
        {
            HasRefusal = planner.HasRefusal,
            Obstacles = planner.Gather(one => one.Obstacle),
            Limits = planner.Gather(one => one.Limit),
            Doubts = planner.Gather(one => one.Changes ? one.Doubt : null),
            Added = planner.GatherAll(one => one.Added),
            Deleted = planner.GatherAll(one => one.Deleted),
            Conflicts = planner.Gather(one => one.Conflict),
            Irreversible = planner.Irreversible,
            Lapses = [.. planner.Lapses],
            Runners = [.. planner.Runners],
        };
    }
}
