using Dike.Wire;
using Part = System.Collections.Generic.KeyValuePair<long, System.Collections.Generic.List<Dike.Client.KeyedRequest>>;

namespace Dike.Client;

/// <summary>
/// Sends a transaction with an idempotency key. Its coordinator keeps the result, but other arguments may have another coordinator. So the key is
/// also claimed in its home: a partition that depends on the key alone. Both records name the parts in their order, which a restore can change,
/// so a refused call looks for the form that the first call had.
/// </summary>
internal sealed class IdempotentTransaction(ClientShell shell, TransactionBuilder builder, CallExtras extras, CancellationToken cancellationToken)
{
    private const int MaxForms = TransactionBuilder.MaxForms;
    private const int RoundsAfterSplit = 4;

    private readonly long _start = shell.Platform.Time.GetTimestamp();
    private readonly int _home = builder.First.Ring.PartitionOf(extras.IdempotencyKey!);
    private CommandRejectedException? _refusal;
    private ContractMismatchException? _mismatch;
    private bool _hasTriedAll;

    /// <returns>The answer, and the parts in the order of its values.</returns>
    public async Task<(Frame Answer, Part[] Sent)> SendAsync(Part[] parts)
    {
        // An attempt from before a split holds the key until it is aborted. The search waits for that, and its refusal is then out of date.
        int rounds = builder.HasSplitRing ? RoundsAfterSplit : 1;
        for (int round = 0; round < rounds; round++)
        {
            if (await TryFormsAsync(parts).ConfigureAwait(false) is { } end)
            {
                return end;
            }
        }

        throw Refusal();
    }

    private async Task<(Frame Answer, Part[] Sent)?> TryFormsAsync(Part[] parts)
    {
        if (parts.Length > 1 && !IsHome(parts[0]))
        {
            byte first = (byte)Array.FindIndex(parts, part => ReferenceEquals(part.Value[0], builder.First.Command));
            if (await TryAsync(builder.RequestOf(parts), extras with { HomePart = first }).ConfigureAwait(false) is { } committed)
            {
                return (committed, parts);
            }
        }

        // The claim lets only the first call's order of rings through, which leads to the coordinator that has its result.
        IGrouping<string, Part>[] rings = [.. parts.GroupBy(part => part.Value[0].Ring)];
        IEnumerable<IGrouping<string, Part>[]> orders = rings.Length <= RingOrders.MaxRings ? RingOrders.Of(rings) : [rings];
        foreach (Part[] sent in orders.Select(Join))
        {
            if ((IsHome(sent[0]) || await ClaimAsync(sent, extras).ConfigureAwait(false))
                && await TryAsync(builder.RequestOf(sent), extras).ConfigureAwait(false) is { } answer)
            {
                return (answer, sent);
            }
        }

        (Part[] Then, Part[] Now)[] forms = [.. orders.SelectMany(FormsOf, (order, form) => (form, Join(order))).Take(MaxForms)];
        _hasTriedAll = rings.Length <= RingOrders.MaxRings && forms.Length < MaxForms;
        return await FindEarlierAsync(forms).ConfigureAwait(false);
    }

    private static Part[] Join(IGrouping<string, Part>[] order) => [.. order.SelectMany(ring => ring)];

    private bool IsHome(Part part) => TransactionBuilder.PlaceOf(builder.First.Ring, _home) == part.Key;

    private IEnumerable<Part[]> FormsOf(IGrouping<string, Part>[] order) => builder.FormsOf(order.Select(ring => ring.Key));

    /// <summary>A split partition has left its records to all its children. An earlier form must never run, so it is only looked up.</summary>
    private async Task<(Frame Answer, Part[] Sent)?> FindEarlierAsync((Part[] Then, Part[] Now)[] forms)
    {
        CallExtras lookup = extras with { IsLookup = true };
        foreach ((Part[] then, _) in forms)
        {
            if (await TryAsync(builder.RequestOf(then), lookup).ConfigureAwait(false) is { } answer)
            {
                return (answer, then);
            }
        }

        // The first call may have claimed its key, and then not have run.
        foreach ((Part[] then, Part[] now) in forms)
        {
            if (await ClaimAsync(then, lookup).ConfigureAwait(false)
                && await TryAsync(builder.RequestOf(now), extras).ConfigureAwait(false) is { } answer)
            {
                return (answer, now);
            }
        }

        return null;
    }

    private async Task<bool> ClaimAsync(Part[] parts, CallExtras how)
    {
        KeyedRequest first = builder.First.Command;
        KeyedRequest claim = builder.RequestOf(parts) with
        {
            Ring = first.Ring,
            Machine = first.Machine,
            Key = first.Key,
            Aim = new Aim(null, _home, null),
        };
        return await TryAsync(claim, how with { IsClaim = true }).ConfigureAwait(false) is not null;
    }

    /// <summary>Null if the group does not take the key for this form of the transaction.</summary>
    private async Task<Frame?> TryAsync(KeyedRequest request, CallExtras how)
    {
        TimeSpan left = request.Timeout - shell.Platform.Time.GetElapsedTime(_start);
        request = request with { Timeout = left > TimeSpan.Zero ? left : TimeSpan.Zero, Extras = how };
        try
        {
            Frame answer = await shell.CallAsync(request, cancellationToken).ConfigureAwait(false);
            return answer is CallResult { IsUnclaimed: true } ? null : answer;
        }
        catch (CommandRejectedException error) when (error.RejectionCode == CallExtras.ReusedCode)
        {
            _refusal ??= error;
        }
        catch (ContractMismatchException error) when (error.IsIncomparable)
        {
            _mismatch ??= error;
        }

        return null;
    }

    private DikeException Refusal()
    {
        if (_mismatch is not null)
        {
            return _mismatch;
        }

        return _hasTriedAll ? _refusal! : new CommandRejectedException(
            CallExtras.ReusedCode,
            "The idempotency key was used before. This call was not applied. It spans so many rings that after a restore "
            + "it may be a repeat that Dike cannot recognize. Check whether the first call took effect before you send it with another key.",
            _refusal!.CommandId);
    }
}
