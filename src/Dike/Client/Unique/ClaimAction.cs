namespace Dike.Client;

/// <summary>What a <see cref="ClaimFlow"/> needs done. Whoever performs it fills in the answer before it takes the next action.</summary>
internal abstract class ClaimAction
{
    /// <summary>Waits until every partition has claimed the values that its keys had before the rule.</summary>
    public sealed class AwaitBackfill(ulong ruleId) : ClaimAction
    {
        public ulong RuleId => ruleId;

        /// <summary>The first group of the <c>dike.unique</c> in which they have.</summary>
        public int Registry { get; set; }
    }

    /// <summary>Looks which ring is <c>dike.unique</c> by now.</summary>
    public sealed class FindRegistry : ClaimAction
    {
        /// <summary>Its first group, or null.</summary>
        public int? Registry { get; set; }
    }

    public sealed class Read : ClaimAction
    {
        /// <summary>Null if the value has none.</summary>
        public ValueClaim? Claim { get; set; }
    }

    /// <summary>Asks each key how it stands to the value.</summary>
    public sealed class Ask(string[] keys) : ClaimAction
    {
        public string[] Keys => keys;

        public AskedKey[] Answers { get; set; } = [];
    }

    /// <summary>Stores the next claim if the stored one is the expected one, or if there is none.</summary>
    /// <param name="expected">Null for a value that must be free.</param>
    /// <param name="next">An empty one removes the claim.</param>
    public sealed class Write(ValueClaim? expected, ValueClaim next) : ClaimAction
    {
        public ValueClaim? Expected => expected;

        public ValueClaim Next => next;

        public bool IsDone { get; set; }
    }

    /// <summary>Gives a transaction or an expiry time to end. It fails the work if the deadline is near.</summary>
    public sealed class Pause : ClaimAction;

    /// <summary>Waits for the scan that settles all crowded claims of the rule. It may have failed.</summary>
    public sealed class AwaitSharedScan : ClaimAction;

    /// <summary>Scans the ring for the holders of the value. It may stop once it has more than <see cref="Enough"/>.</summary>
    public sealed class Scan(int enough) : ClaimAction
    {
        public int Enough => enough;

        public string[] Holders { get; set; } = [];
    }
}
