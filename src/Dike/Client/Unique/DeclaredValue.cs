using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Performs the actions of a <see cref="ClaimFlow"/> for one value of a <see cref="DikeUniqueAttribute"/>. It decides nothing.</summary>
internal sealed class DeclaredValue(UniqueCalls calls, RingRoute ring, ValueName name)
{
    /// <inheritdoc cref="ClaimFlow.Take"/>
    public Task<ClaimOutcome> TakeAsync(UniqueValue gain, string stamp) => RunAsync(flow => flow.Take(gain, stamp), static flow => flow.Outcome);

    /// <inheritdoc cref="ClaimFlow.Adopt"/>
    /// <returns>Whether several keys may hold it.</returns>
    public Task<bool> AdoptAsync(string[] holders) => RunAsync(flow => flow.Adopt(holders), static flow => flow.IsShared);

    /// <summary>The key that holds the value, or null.</summary>
    /// <exception cref="CommandRejectedException">Several do.</exception>
    public async Task<string?> OwnerAsync()
    {
        string[] holders = await RunAsync(static flow => flow.Find(), HoldersOf).ConfigureAwait(false);
        if (holders.Length > 1)
        {
            throw new CommandRejectedException(
                UniqueContract.AmbiguousCode,
                $"Several keys had this value before '{name.Rule}' was declared unique. Give all but one of them another value.",
                CommandId.None,
                "The look-up");
        }

        return holders.FirstOrDefault();
    }

    /// <inheritdoc cref="ClaimFlow.Find()"/>
    public Task<string[]> HoldersAsync(ValueClaim claim) => RunAsync(flow => flow.Find(claim), HoldersOf);

    /// <inheritdoc cref="ClaimFlow.Release"/>
    public Task<string[]> ReleaseAsync(string[] losers) => RunAsync(flow => flow.Release(losers), HoldersOf);

    /// <summary>Takes all keys that do not hold the value out of its claim.</summary>
    /// <returns>Those that do.</returns>
    public Task<string[]> TrimAsync(ValueClaim claim) => RunAsync(flow => flow.Trim(claim, claim.Keys), HoldersOf);

    /// <inheritdoc cref="ClaimFlow.Settle"/>
    public Task SettleAsync(ValueClaim claim, ValueClaim found) => RunAsync(flow => flow.Settle(claim, found), HoldersOf);

    private static string[] HoldersOf(ClaimFlow flow) => flow.Holders;

    private async Task<T> RunAsync<T>(Func<ClaimFlow, IEnumerable<ClaimAction>> work, Func<ClaimFlow, T> outcome)
    {
        var flow = new ClaimFlow(calls.NewStamp);
        foreach (ClaimAction action in work(flow))
        {
            await PerformAsync(action).ConfigureAwait(false);
        }

        return outcome(flow);
    }

    private async ValueTask PerformAsync(ClaimAction action)
    {
        switch (action)
        {
            case ClaimAction.AwaitBackfill backfill:
                backfill.Registry = await calls.Shell.Readiness.WaitAsync(calls, ring, name.Rule, backfill.RuleId).ConfigureAwait(false);
                break;
            case ClaimAction.FindRegistry current:
                current.Registry = calls.Shell.Ring(UniqueContract.Name)?.Origin;
                break;
            case ClaimAction.Read read:
                read.Claim = await calls.OwnerAsync(name.Key).ConfigureAwait(false) is { } text ? ValueClaim.Parse(text) : null;
                break;
            case ClaimAction.Ask ask:
                ask.Answers = await Task.WhenAll(ask.Keys.Select(AskAsync)).ConfigureAwait(false);
                break;
            case ClaimAction.Write write:
                write.IsDone = await TryWriteAsync(write.Expected, write.Next).ConfigureAwait(false);
                break;
            case ClaimAction.Pause:
                await calls.PauseAsync($"A transaction on a value of '{name.Rule}' has not ended; see 'dike transactions'.").ConfigureAwait(false);
                break;
            case ClaimAction.AwaitSharedScan:
                await calls.Shell.CrowdScans.WaitAsync(calls, ring, name.Rule).ConfigureAwait(false);
                break;
            case ClaimAction.Scan scan:
                scan.Holders = await ScanAsync(scan.Enough).ConfigureAwait(false);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(action), action, "Nothing performs this action.");
        }
    }

    private Task<bool> TryWriteAsync(ValueClaim? expected, ValueClaim next)
    {
        if (expected is null)
        {
            return calls.TryClaimAsync(name.Key, next.Text);
        }

        return next.IsEmpty ? calls.TryReleaseAsync(name.Key, expected.Text) : calls.TrySwapAsync(name.Key, expected.Text, next.Text);
    }

    private async Task<AskedKey> AskAsync(string key)
    {
        var question = new UniqueQuestion(UniqueTopic.Holding, name.Rule) { Hash = name.Hash };
        return new AskedKey(key, Payloads.Decode(await calls.AskAsync(ring, key, question).ConfigureAwait(false), UniqueHolding.Read));
    }

    private async Task<string[]> ScanAsync(int enough)
    {
        List<string> holders = [];
        await foreach (ValuePage page in ValuePage.ReadAllAsync(calls, ring, name.Rule, name.Hash).ConfigureAwait(false))
        {
            holders.AddRange(page.Values.Select(value => value.Key));
            if (holders.Count > enough)
            {
                break;
            }
        }

        return [.. holders];
    }
}
