using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// Finds the owner of a declared value, and may run a query on it. The ring's leader does both in one call if the claims are in its log.
/// Otherwise a <see cref="DeclaredValue"/> finds the key, which then runs the query if it still holds the value.
/// </summary>
/// <param name="calls">They have the deadline.</param>
/// <param name="request">Names the ring, and the query if it <paramref name="runsQuery"/>.</param>
/// <param name="rule">The value's rule.</param>
/// <param name="hash">The value.</param>
/// <param name="runsQuery">Whether the caller wants more than the key.</param>
internal sealed class OwnerLookup(UniqueCalls calls, KeyedRequest request, UniqueRule rule, string hash, bool runsQuery)
{
    /// <summary>Null without an owner. What fails once the owner is known is in the result, because it must not reach every caller.</summary>
    /// <exception cref="CommandRejectedException">Several keys hold the value.</exception>
    public async Task<DikeKeyResult<ReadOnlyMemory<byte>>?> RunAsync()
    {
        RingRoute ring = await calls.RingAsync(request.Ring, request.Machine).ConfigureAwait(false);
        if (calls.Shell.OwnerShortcuts.IsWorthTrying(ring) && await TryAtOnceAsync().ConfigureAwait(false) is (true, var found))
        {
            return found;
        }

        await calls.Shell.Readiness.WaitAsync(calls, ring, rule).ConfigureAwait(false);
        var value = new DeclaredValue(calls, ring, new ValueName(ring.Name, rule.Name, hash));
        while (await value.OwnerAsync().ConfigureAwait(false) is { } owner)
        {
            if ((runsQuery ? await ReadHolderAsync(owner).ConfigureAwait(false) : new(owner, default, null)) is { } result)
            {
                return result;
            }

            await calls.PauseAsync($"A value of '{rule.Name}' keeps changing its owner. Try again.").ConfigureAwait(false);
        }

        return null;
    }

    private async Task<(bool IsSettled, DikeKeyResult<ReadOnlyMemory<byte>>? Owner)> TryAtOnceAsync()
    {
        OwnerFinding finding;
        DikeKeyResult<ReadOnlyMemory<byte>>? owner = null;
        try
        {
            (finding, owner) = await AskAsync(runsQuery ? ScanKind.OwnerValue : ScanKind.OwnerKey, "*").ConfigureAwait(false);
        }
        catch (DikeException error) when (error is ContractMismatchException or ReplyFailedException)
        {
            // The other calls will fail too.
            finding = OwnerFinding.Unavailable;
        }

        if (finding == OwnerFinding.Unavailable)
        {
            calls.Shell.OwnerShortcuts.NoteRefusal(request.Ring);
        }

        return (finding is OwnerFinding.Owned or OwnerFinding.Free, owner);
    }

    /// <returns>Null if the key has lost the value.</returns>
    private async Task<DikeKeyResult<ReadOnlyMemory<byte>>?> ReadHolderAsync(string key)
    {
        try
        {
            return (await AskAsync(ScanKind.HolderValue, key).ConfigureAwait(false)).Owner;
        }
        catch (DikeException error)
        {
            return new(key, default, error);
        }
    }

    private async Task<(OwnerFinding Finding, DikeKeyResult<ReadOnlyMemory<byte>>? Owner)> AskAsync(ScanKind kind, string key)
    {
        var aim = new Aim(new Scan(kind) { Owner = new(rule.Name, rule.Id, hash) }, null, null);
        CallResult result = await calls.QueryAsync(request with { Key = key, Aim = aim }).ConfigureAwait(false);
        OwnerAnswer answer = Payloads.Decode(result.Value, OwnerAnswer.Read);
        if (answer.Finding != OwnerFinding.Owned)
        {
            return (answer.Finding, null);
        }

        KeyOutcome outcome = runsQuery ? KeyOutcome.ReadAll(answer.Outcome.Span).Single() : new(CallStatus.Done, "", "", default);
        DikeException? error = outcome.Status == CallStatus.Done ? null : Fail.OfKey(request with { Key = answer.Key }, outcome, result.Slot);
        return (answer.Finding, new(answer.Key, outcome.Value, error));
    }
}
