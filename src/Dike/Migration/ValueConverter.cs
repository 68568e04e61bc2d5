using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>
/// Converts a state, arguments or a result from the layout of one build to that of another, by name. Immutable.
/// The factories never throw, and return null if the bytes mean the same to both builds.
/// </summary>
internal sealed class ValueConverter
{
    private readonly Conversion _conversion;

    private ValueConverter(Conversion conversion) => _conversion = conversion;

    /// <inheritdoc cref="ConversionPlanner.HasRefusal"/>
    public bool HasRefusal { get; private init; }

    /// <summary>The refusals that are certain wherever the changed part holds data. Others depend on the values.</summary>
    public string[] Obstacles { get; private init; } = [];

    public static ValueConverter? ForState(MachineSchema from, MachineSchema to)
    {
        if (from.Sheet.Head?.Scope != to.Sheet.Head?.Scope)
        {
            return Refusing($"The scope changes from {from.Sheet.Head?.Scope} to {to.Sheet.Head?.Scope}. Keep it, or give the machine a new name.");
        }

        if (from.Sheet.Find(LineKind.Snapshot, "") is null != to.Sheet.Find(LineKind.Snapshot, "") is null)
        {
            return Refusing("Only one of the builds implements ISnapshotState. Revert that change, or give the machine a new name.");
        }

        var planner = new ConversionPlanner(from, to, isLenient: false);
        return Plan(planner, new LayoutReader(from, to).State(), new LayoutReader(to, from).State(), new Site("The state", ""), formatBytes: 1);
    }

    public static ValueConverter? ForArguments(MachineSchema from, MachineSchema to, string method, bool isLenient = false) =>
        ForCall(new ConversionPlanner(from, to, isLenient), method, method, (reader, line) => reader.Arguments(line));

    /// <summary>It drops the members that the target lacks.</summary>
    public static ValueConverter? ForResult(MachineSchema from, MachineSchema to, string method) =>
        ForCall(new ConversionPlanner(from, to, isLenient: true), method, $"The result of {method}", (reader, line) => reader.Result(line));

    /// <summary>Returns the bytes that the target build would write for the value.</summary>
    /// <exception cref="MigrationException">The value is malformed, or cannot be converted without a guess or a loss.</exception>
    public byte[] Convert(ReadOnlySpan<byte> value)
    {
        var output = new List<byte>(value.Length + (value.Length / 4) + 16);
        _conversion.Run(value, output);
        return [.. output];
    }

    public static ValueConverter Refusing(string message) => new(Conversion.Refusing(message)) { Obstacles = [message] };

    private static ValueConverter? ForCall(ConversionPlanner planner, string method, string name, Func<LayoutReader, ContractLine, Layout> read)
    {
        (MachineSchema from, MachineSchema to) = (planner.From, planner.To);
        return from.Sheet.Find(LineKind.Command, method) is { } was && to.Sheet.Find(LineKind.Command, method) is { } now
            ? Plan(planner, read(new LayoutReader(from, to), was), read(new LayoutReader(to, from), now), Site.OfCall(name), formatBytes: 0)
            : Refusing($"Only one of the builds has {to.Sheet.Machine}.{method}.");
    }

    private static ValueConverter? Plan(ConversionPlanner planner, Layout from, Layout to, Site site, int formatBytes)
    {
        Conversion conversion = planner.Plan(from, to, site);
        planner.Complete();
        return !conversion.Changes ? null : new(Conversion.Of((value, output) =>
        {
            // This checks all lengths, tags and the depth, which the conversions rely on.
            if (value.Length < formatBytes || formatBytes + from.Measure(value[formatBytes..]) != value.Length)
            {
                throw from.Malformed();
            }

            output.AddRange(value[..formatBytes]);
            conversion.Run(value[formatBytes..], output);
        }))
        {
            HasRefusal = planner.HasRefusal,
            Obstacles = [.. planner.Obstacles],
        };
    }
}
