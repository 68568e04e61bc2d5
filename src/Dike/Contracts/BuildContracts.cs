using Dike.Compatibility;

namespace Dike;

/// <summary>The contracts that another process has named in a handshake, and what they mean for calls by those of this one. Each method is compared once. One thread at a time.</summary>
/// <param name="node">The name of that node.</param>
/// <param name="text">Its contracts.</param>
internal sealed class BuildContracts(string node, string text)
{
    private readonly ContractSet _set = new(text);
    private readonly Dictionary<MethodContract, Judgement> _judged = new(ReferenceEqualityComparer.Instance);

    public ContractSheet? Find(string machine) => _set.Find(machine);

    /// <summary>Why that node cannot take the call, naming both sides; null if it can, or says nothing of the machine.</summary>
    public string? Refuse(MachineContract machine, MethodContract method, ReadOnlySpan<byte> arguments)
    {
        if (!_judged.TryGetValue(method, out Judgement judged))
        {
            _judged.Add(method, judged = Judge(machine, method));
        }

        return judged.Unless?.Check(arguments) == Fit.Yes ? null : judged.Reason;
    }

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
            ? new Judgement($"the build of node '{node}' cannot read these arguments yet: since then, {addition.Text}", new ArgumentLayout(other, line))
            : default;
    }

    /// <summary>A reason to refuse all calls, or all but those whose arguments fit a layout.</summary>
    private readonly record struct Judgement(string? Reason, ArgumentLayout? Unless);
}
