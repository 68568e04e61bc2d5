using Dike.Compatibility;
using Dike.Migration;

namespace Dike;

/// <summary>How one method differs between a caller and a node of another build.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Arguments">To the node's layout, or null.</param>
/// <param name="Result">To the caller's layout, or null.</param>
/// <param name="Refusal">Why no call is sent, whatever its arguments are, or null.</param>
internal sealed record CallFit(string Node, ValueConverter? Arguments, ValueConverter? Result, string? Refusal)
{
    /// <summary>Whether the conversions need migration methods that only the node has.</summary>
    public bool NeedsNode { get; private init; }

    /// <summary>Null if the bytes mean the same to both.</summary>
    public static CallFit? Of(MachineSchema own, MachineSchema other, string method, string node)
    {
        if (other.Sheet.Find(LineKind.Command, method) is not { } line)
        {
            return new(node, null, null, $"the build of node '{node}' has no {own.Sheet.Machine}.{method}");
        }

        // An event is the argument of its method, and travels like a result.
        bool isEvent = SchemaNote.IsEvent(method);
        ValueConverter? arguments = isEvent ? null : ValueConverter.ForArguments(own, other, method);
        ValueConverter? result =
            isEvent ? ValueConverter.ForArguments(other, own, method, isLenient: true) : ValueConverter.ForResult(other, own, method);

        // A command must not be applied if it is clear beforehand that its caller cannot read the result.
        if (!isEvent && (result?.HasRefusal == true || line.Kind != own.Sheet.Find(LineKind.Command, method)?.Kind)
            && ContractDiff.FindConflict(other.Sheet, own.Sheet, method) is { } conflict)
        {
            return new(node, null, null, $"from the build of node '{node}' to this one, {conflict}");
        }

        MachineSchema[] runners = [.. arguments?.Runners ?? [], .. result?.Runners ?? []];
        string? refusal = runners.Contains(own) && runners.Contains(other) && own != other
            ? $"this build and that of node '{node}' each have a migration method for {method} that the other lacks"
            : result?.Irreversible is { } lack ? $"this caller cannot read the result of node '{node}': {CauseOf(lack)}"
            : null;
        return arguments is null && result is null ? null : new(node, arguments, result, refusal) { NeedsNode = runners.Contains(other) };
    }

    /// <exception cref="MigrationException">The node cannot take the call without a loss.</exception>
    public ReadOnlyMemory<byte> ToNode(ReadOnlyMemory<byte> arguments)
    {
        if (Refusal is not null)
        {
            throw new MigrationException(Refusal);
        }

        try
        {
            return Arguments?.Convert(arguments.Span) ?? arguments;
        }
        catch (MigrationException refusal)
        {
            string cause = CauseOf(refusal).Replace("this build", "that build", StringComparison.OrdinalIgnoreCase);
            throw new MigrationException($"the build of node '{Node}' cannot read these arguments: {cause}");
        }
    }

    /// <summary>The first sentence. The rest advises on stored data.</summary>
    public static string CauseOf(Exception refusal) => CauseOf(refusal.Message);

    private static string CauseOf(string refusal) => refusal.Split(". ")[0].TrimEnd('.');
}
