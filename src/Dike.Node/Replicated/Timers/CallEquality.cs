namespace Dike.Node.Replicated;

/// <summary>Says which timers a cancellation or a schedule names.</summary>
/// <param name="contract">The group's machine. Without one, only bytes are compared.</param>
internal sealed class CallEquality(MachineContract? contract)
{
    /// <summary>False below <see cref="Dike.Wire.FeatureLevels.EqualArguments"/>, where only the same bytes are equal.</summary>
    public bool ComparesValues { get; set; }

    /// <summary>What to index a call by. It is the same at every level, so that timers from before the level are found.</summary>
    public ReadOnlySpan<byte> Normalize(HeldCommand call) =>
        contract is null || call.Arguments.IsEmpty ? call.Arguments.Span : contract.ArgumentEquality.Normalize(call.Method, call.Arguments.Span);

    public bool AreEqual(HeldCommand one, HeldCommand other)
    {
        if (!ComparesValues || contract is null)
        {
            return one.IsSameCallAs(other);
        }

        return one.Key == other.Key && one.Method == other.Method
            && contract.ArgumentEquality.AreEqual(one.Method, one.Arguments.Span, other.Arguments.Span);
    }
}
