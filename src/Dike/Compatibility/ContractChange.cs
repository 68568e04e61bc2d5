namespace Dike.Compatibility;

/// <summary>What a change means for data that is stored and for builds that run side by side.</summary>
internal enum ChangeVerdict
{
    /// <summary>The bytes are the same.</summary>
    Compatible,

    /// <summary>The newer build reads all that the older one wrote. What only the newer one reads is refused until all members have it.</summary>
    Addition,

    /// <summary>The bytes are the same, but a command in the log may come to something else.</summary>
    Behaviour,

    /// <summary>What the older build wrote cannot be read, or means something else.</summary>
    Incompatible,
}

/// <summary>One difference between two contracts of a machine.</summary>
/// <param name="Verdict">What it means.</param>
/// <param name="Text">What it is, for people.</param>
/// <param name="Subject">The wire name of the method or the name of the state member in which it was found; empty for the machine.</param>
internal sealed record ContractChange(ChangeVerdict Verdict, string Text, string Subject)
{
    /// <summary>Whether it is the code that has changed which makes the initial value of an appended member. Nobody knows if the value has.</summary>
    public bool IsOfInitialValue { get; init; }
}
