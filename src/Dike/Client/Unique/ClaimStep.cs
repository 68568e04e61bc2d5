using Dike.Wire;

namespace Dike.Client;

/// <summary>What a key of a claim has answered.</summary>
internal sealed record AskedKey(string Key, UniqueHolding Is);

/// <summary>What <see cref="ClaimRules"/> decide about a stored claim.</summary>
internal abstract record ClaimStep
{
    /// <summary>The claim is right as it is.</summary>
    public sealed record Keep : ClaimStep;

    /// <summary>Replace the claim, or remove it if the next one is empty. If it has changed since it was read, read it again.</summary>
    public sealed record Replace(ValueClaim Next) : ClaimStep;

    /// <summary>Another key holds the value, and keeps it.</summary>
    public sealed record Refuse : ClaimStep;

    /// <summary>A transaction or an expiry is about to change an answer. Pause, and read the claim again.</summary>
    public sealed record Wait : ClaimStep;

    /// <summary>The claim is crowded, and its witnesses do not decide the question. Find the other holders.</summary>
    public sealed record Scan : ClaimStep;

    /// <summary>The answer to a look-up: no key, the owner, or some of several holders.</summary>
    public sealed record Found(string[] Holders) : ClaimStep;
}
