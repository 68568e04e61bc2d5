using Dike.Wire;

namespace Dike.Client;

internal enum ClaimOutcome
{
    /// <summary>The work is under way, or is no <see cref="ClaimFlow.Take"/>.</summary>
    None,
    Claimed,

    /// <summary>Another key holds the value, and keeps it.</summary>
    Taken,

    /// <summary>The claim may be in a ring that has been replaced, or in one that lacks the older claims.</summary>
    RegistryReplaced,
}

/// <summary>
/// One piece of work on one declared value, from its first call to its outcome. Each method yields the <see cref="ClaimAction"/>s that it needs,
/// and has <see cref="ClaimRules"/> judge their answers. It is pure: <see cref="DeclaredValue"/> performs the actions.
/// </summary>
/// <param name="newStamp">Gives a text that no other claim has.</param>
internal sealed class ClaimFlow(Func<string> newStamp)
{
    /// <summary>More than the keys of a transaction, so among so many holders some keep the value.</summary>
    private const int MostScanned = 1_024;

    private bool _hasAwaitedScan;

    // What the last Decide has come to, and whether the last CarryOut has made the stored claim right.
    private ClaimStep _step = new ClaimStep.Wait();
    private bool _isCarriedOut;

    /// <summary>Of <see cref="Take"/>.</summary>
    public ClaimOutcome Outcome { get; private set; }

    /// <summary>Of <see cref="Adopt"/>: whether several keys may hold the value.</summary>
    public bool IsShared { get; private set; }

    /// <summary>Of a look-up or a trim: the keys that were asked and hold the value.</summary>
    public string[] Holders { get; private set; } = [];

    /// <summary>Claims the value for a key that a prepared transaction gives it to.</summary>
    public IEnumerable<ClaimAction> Take(UniqueValue gain, string stamp)
    {
        // Until the backfill has ended, a value without a claim may still have a holder.
        var backfill = new ClaimAction.AwaitBackfill(gain.RuleId);
        yield return backfill;

        foreach (ClaimAction action in TakeOver(gain.Key, stamp))
        {
            yield return action;
        }

        if (_step is ClaimStep.Refuse)
        {
            Outcome = ClaimOutcome.Taken;
            yield break;
        }

        var current = new ClaimAction.FindRegistry();
        yield return current;
        Outcome = current.Registry == backfill.Registry ? ClaimOutcome.Claimed : ClaimOutcome.RegistryReplaced;
    }

    /// <summary>Adds keys to the claim that held the value before the rule was in force.</summary>
    public IEnumerable<ClaimAction> Adopt(string[] holders)
    {
        string? firstStamp = null;
        while (true)
        {
            var create = new ClaimAction.Write(expected: null, ValueClaim.Of(newStamp(), holders));
            yield return create;
            if (create.IsDone)
            {
                IsShared = holders.Length > 1;
                yield break;
            }

            var read = new ClaimAction.Read();
            yield return read;
            if (read.Claim is not { } claim)
            {
                continue;
            }

            // A crowded claim needs only a new stamp, from any writer. So the partitions do not queue up for a value that all of them hold.
            firstStamp ??= claim.Stamp;
            if (claim.IsCrowded && claim.Stamp != firstStamp)
            {
                IsShared = true;
                yield break;
            }

            var ask = new ClaimAction.Ask(ClaimRules.AskedToAdopt(claim, holders));
            yield return ask;
            ClaimStep step = ClaimRules.Adopt(claim, ask.Answers, holders, newStamp());
            foreach (ClaimAction action in CarryOut(claim, step))
            {
                yield return action;
            }

            if (_isCarriedOut)
            {
                IsShared = step is ClaimStep.Replace { Next.IsShared: true };
                yield break;
            }
        }
    }

    /// <summary>Finds the <see cref="Holders"/>, once no transaction is about to change them. Of a crowd, it finds only some.</summary>
    public IEnumerable<ClaimAction> Find() => WithStoredClaim(Find);

    /// <inheritdoc cref="Find()"/>
    public IEnumerable<ClaimAction> Find(ValueClaim stored)
    {
        ValueClaim? claim = stored;
        while (claim is not null)
        {
            foreach (ClaimAction action in Decide(claim, static known => known.Keys, ClaimRules.Find))
            {
                yield return action;
            }

            if (_step is ClaimStep.Found { Holders.Length: > 0 } found)
            {
                Holders = found.Holders;
                yield break;
            }

            if (_step is ClaimStep.Wait)
            {
                yield return new ClaimAction.Pause();
            }

            // Without a holder, the value may have moved to a key that the claim did not have yet.
            var read = new ClaimAction.Read();
            yield return read;
            bool isFree = _step is ClaimStep.Found && read.Claim?.Stamp == claim.Stamp;
            claim = isFree ? null : read.Claim;
        }
    }

    /// <summary>Takes keys that have lost the value out of its claim.</summary>
    public IEnumerable<ClaimAction> Release(string[] losers) => WithStoredClaim(claim => Trim(claim, losers));

    /// <summary>Takes the suspects that do not hold the value out of its claim.</summary>
    public IEnumerable<ClaimAction> Trim(ValueClaim stored, string[] suspects)
    {
        ValueClaim? claim = stored;
        while (claim is not null && claim.Keys.Intersect(suspects).Any())
        {
            var ask = new ClaimAction.Ask(ClaimRules.AskedToTrim(claim, suspects));
            yield return ask;
            foreach (ClaimAction action in CarryOut(claim, ClaimRules.Trim(claim, ask.Answers, newStamp())))
            {
                yield return action;
            }

            if (_isCarriedOut)
            {
                Holders = ClaimRules.HoldersIn(ask.Answers);
                yield break;
            }

            var read = new ClaimAction.Read();
            yield return read;
            claim = read.Claim;
        }
    }

    /// <summary>Replaces a crowded claim by what a scan has found. If the claim has changed since, the next scan tries again.</summary>
    public IEnumerable<ClaimAction> Settle(ValueClaim claim, ValueClaim found) => CarryOut(claim, ClaimRules.Settle(claim, found));

    private static IEnumerable<ClaimAction> WithStoredClaim(Func<ValueClaim, IEnumerable<ClaimAction>> work)
    {
        var read = new ClaimAction.Read();
        yield return read;
        if (read.Claim is null)
        {
            yield break;
        }

        foreach (ClaimAction action in work(read.Claim))
        {
            yield return action;
        }
    }

    /// <summary>Ends when the stored claim is the key's, or with the step <see cref="ClaimStep.Refuse"/>.</summary>
    private IEnumerable<ClaimAction> TakeOver(string key, string stamp)
    {
        while (true)
        {
            // Most values are free, and then this is the only call.
            var create = new ClaimAction.Write(expected: null, new ValueClaim(stamp, [key]));
            yield return create;
            if (create.IsDone)
            {
                yield break;
            }

            var read = new ClaimAction.Read();
            yield return read;
            if (read.Claim is not { } claim)
            {
                continue;
            }

            IEnumerable<ClaimAction> deciding =
                Decide(claim, known => ClaimRules.AskedToTake(known, key), (known, others) => ClaimRules.Take(known, others, key, stamp));
            foreach (ClaimAction action in deciding)
            {
                yield return action;
            }

            if (_step is ClaimStep.Refuse)
            {
                yield break;
            }

            foreach (ClaimAction action in CarryOut(claim, _step))
            {
                yield return action;
            }

            if (_isCarriedOut)
            {
                ValueClaim stored = (_step as ClaimStep.Replace)?.Next ?? claim;
                ClaimInvariant.Require(stored.Stamp == stamp && stored.Keys[0] == key, "a key gains a value under the claim of another");
                yield break;
            }
        }
    }

    /// <summary>Asks the claim's keys, and comes to any step but <see cref="ClaimStep.Scan"/>.</summary>
    private IEnumerable<ClaimAction> Decide(ValueClaim claim, Func<ValueClaim, string[]> keysToAsk, Func<ValueClaim, AskedKey[], ClaimStep> rule)
    {
        var ask = new ClaimAction.Ask(keysToAsk(claim));
        yield return ask;
        _step = rule(claim, ask.Answers);
        if (_step is not ClaimStep.Scan)
        {
            yield break;
        }

        ClaimInvariant.Require(claim.IsCrowded, "the ring is scanned for a claim that lists all holders");
        if (!_hasAwaitedScan)
        {
            yield return new ClaimAction.AwaitSharedScan();
            _hasAwaitedScan = true;
            _step = new ClaimStep.Wait();
            yield break;
        }

        // The shared scan has not helped: this client may not write claims, or the transaction takes the value from all witnesses.
        var scan = new ClaimAction.Scan(MostScanned);
        yield return scan;
        ValueClaim whole = claim with { Keys = scan.Holders, IsCrowded = scan.Holders.Length > MostScanned };
        ask = new ClaimAction.Ask(keysToAsk(whole));
        yield return ask;
        ClaimStep step = rule(whole, ask.Answers);
        _step = step is ClaimStep.Scan ? new ClaimStep.Wait() : step;
    }

    /// <summary>Unless the step is carried out at the end, the claim must be read again.</summary>
    private IEnumerable<ClaimAction> CarryOut(ValueClaim claim, ClaimStep step)
    {
        switch (step)
        {
            case ClaimStep.Keep:
                _isCarriedOut = true;
                break;
            case ClaimStep.Replace replace:
                var write = new ClaimAction.Write(claim, replace.Next);
                yield return write;
                _isCarriedOut = write.IsDone;
                break;
            default:
                ClaimInvariant.Require(step is ClaimStep.Wait, "an answer is carried out like a step");
                yield return new ClaimAction.Pause();
                _isCarriedOut = false;
                break;
        }
    }
}
