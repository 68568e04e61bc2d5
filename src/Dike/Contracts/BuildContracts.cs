using Dike.Compatibility;
using Dike.Migration;

namespace Dike;

/// <summary>The contracts that another process has named in a handshake, and what they mean for calls by those of this one. Each method is compared once. One thread at a time.</summary>
/// <param name="node">The name of that node.</param>
/// <param name="text">Its contracts.</param>
internal sealed class BuildContracts(string node, string text)
{
    private readonly ContractSet _set = new(text);
    private readonly Dictionary<MethodContract, Judgement> _judged = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<MethodContract, CallFit?> _fits = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, MachineSchema> _schemas = new(StringComparer.Ordinal);
    private readonly Dictionary<MachineSchema, string?> _eventSchemas = [];

    public string Node => node;

    /// <summary>The line by which a node tells its peers the revision of a machine.</summary>
    public static string RevisionLine(string machine, string revision) => $"# {machine} revision | {revision}\n";

    /// <summary>That line; null if the node has sent none.</summary>
    public string? RevisionLineOf(string machine) =>
        Array.Find(text.Split('\n'), line => line.StartsWith($"# {machine} revision |", StringComparison.Ordinal)) is { } found ? found + '\n' : null;

    public ContractSheet? Find(string machine) => _set.Find(machine);

    /// <summary>What a call needs on its way to that node and back; null if nothing, or if the node does not describe the machine.</summary>
    public CallFit? FitOf(MachineSchema own, MethodContract method)
    {
        if (!_fits.TryGetValue(method, out CallFit? fit))
        {
            _fits.Add(method, fit = Find(own.Sheet.Machine) is null ? null : CallFit.Of(own, SchemaOf(own.Sheet.Machine), method.Name, node));
        }

        return fit;
    }

    /// <summary>A reader's layout of its events, if only that node has the methods that convert them. Otherwise null.</summary>
    public string? SchemaForEvents(MachineSchema own)
    {
        if (!_eventSchemas.TryGetValue(own, out string? schema))
        {
            string[] events = [.. own.Sheet.Commands.Select(line => line.Name).Where(SchemaNote.IsEvent)];
            bool needsNode = events.Any(name => CallFit.Of(own, SchemaOf(own.Sheet.Machine), name, node) is { NeedsNode: true });
            _eventSchemas[own] = schema = needsNode ? string.Concat(events.Select(own.Excerpt)) : null;
        }

        return schema;
    }

    /// <summary>Why that node cannot apply the call as it is, naming both sides; null if it can, or says nothing of the machine.</summary>
    public string? Refuse(MachineContract machine, MethodContract method, ReadOnlySpan<byte> arguments)
    {
        if (!_judged.TryGetValue(method, out Judgement judged))
        {
            _judged.Add(method, judged = Judge(machine, method));
        }

        return judged.Unless?.Check(arguments) == Fit.Yes ? null : judged.Reason;
    }

    public MachineSchema SchemaOf(string machine) =>
        _schemas.GetValueOrDefault(machine) ?? (_schemas[machine] = MachineSchema.Parse(text, machine));

    private Judgement Judge(MachineContract machine, MethodContract method)
    {
        if (machine.Sheet is not { } own || _set.Find(machine.Name) is not { } other)
        {
            return default;
        }

        if (other.Find(LineKind.Command, method.Name) is not { } line)
        {
            return new Judgement($"the build of node '{node}' has no {machine.Name}.{method.Name}", null);
        }

        if (ContractDiff.FindConflict(other, own, method.Name) is { } conflict)
        {
            return new Judgement($"from the build of node '{node}' to this one, {conflict}", null);
        }

        return ContractDiff.OfArguments(other, own, method.Name).FirstOrDefault(change => change.Verdict == ChangeVerdict.Addition) is { } addition
            ? new Judgement(
                $"the build of node '{node}' cannot read these arguments yet: since then, {addition.Text}", LayoutReader.For(other).Arguments(line))
            : default;
    }

    /// <summary>A reason to refuse all calls, or all but those whose arguments fit a layout.</summary>
    private readonly record struct Judgement(string? Reason, Layout? Unless);
}
