using Dike.Compatibility;
using Dike.Migration;

namespace Dike;

/// <summary>How one method differs between a caller and a node of another build.</summary>
/// <param name="Difference">What a refusal says first.</param>
/// <param name="Arguments">To the node's layout, or null.</param>
/// <param name="Result">To the caller's layout, or null.</param>
/// <param name="IsRefused">Whether no call is sent, whatever its arguments are.</param>
internal sealed record CallFit(string Difference, ValueConverter? Arguments, ValueConverter? Result, bool IsRefused)
{
    /// <summary>Null if the bytes mean the same to both.</summary>
    public static CallFit? Of(MachineSchema own, MachineSchema other, string method, string node)
    {
        if (other.Sheet.Find(LineKind.Command, method) is not { } line)
        {
            return new($"the build of node '{node}' has no {own.Sheet.Machine}.{method}", null, null, IsRefused: true);
        }

        ValueConverter? arguments = ValueConverter.ForArguments(own, other, method);
        ValueConverter? result = ValueConverter.ForResult(other, own, method);
        string? conflict = ContractDiff.FindConflict(other.Sheet, own.Sheet, method);

        // A command must not be applied if it is clear beforehand that its caller cannot read the result.
        bool isRefused = conflict is not null && (result?.HasRefusal == true || line.Kind != own.Sheet.Find(LineKind.Command, method)?.Kind);
        string difference = conflict is null
            ? $"the build of node '{node}' cannot read these arguments yet"
            : $"from the build of node '{node}' to this one, {conflict}";
        return arguments is null && result is null && !isRefused ? null : new(difference, arguments, result, isRefused);
    }

    /// <exception cref="MigrationException">The node cannot take the call without a loss.</exception>
    public ReadOnlyMemory<byte> ToNode(ReadOnlyMemory<byte> arguments)
    {
        if (IsRefused)
        {
            throw new MigrationException(Difference);
        }

        try
        {
            return Arguments?.Convert(arguments.Span) ?? arguments;
        }
        catch (MigrationException refusal)
        {
            throw new MigrationException($"{Difference}. Converting the arguments for that node failed: {CauseOf(refusal)}");
        }
    }

    /// <summary>The first sentence. The rest advises on stored data.</summary>
    public static string CauseOf(MigrationException refusal) => refusal.Message.Split(". ")[0].TrimEnd('.');
}
