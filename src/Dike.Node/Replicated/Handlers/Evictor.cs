using System.Buffers;
using System.Runtime.CompilerServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Keeps a group's <see cref="MachineCache"/> within its limits and its target. A machine that an import would not give back stays live,
/// so eviction changes nothing replicated, and each replica evicts when it likes.
/// </summary>
internal sealed class Evictor(MachineType type, StateTable states, TransactionTable locks)
{
    /// <summary>Bounds the pause of one call.</summary>
    private const int StepsPerTrim = 64;

    /// <summary>Busy keys should not pay for a look at the clock.</summary>
    private const int TrimsPerRelax = 256;

    private const int ScratchBytes = 64 << 10;

    /// <summary>The entries of so few new items can wait.</summary>
    private const int UnpackedItems = 16;

    private readonly MachineCache _live = states.Live;

    // Such bytes depend on an object's history, as those of a dictionary with holes do.
    private readonly bool _mayVary = type.Contract.ExportMayVary;
    private readonly bool _isExact = type.Contract.HasExactImport;
    private ArrayBufferWriter<byte> _again = new();
    private uint _trims;

    /// <summary>Call it only between entries: within one, state collections may hold a transaction's uncommitted writes.</summary>
    public void Trim()
    {
        while (_live.ChangedCollections.TryPop(out string? key))
        {
            PackIfGrown(key);
        }

        if (++_trims % TrimsPerRelax == 0)
        {
            _live.Relax();
        }

        if (_mayVary)
        {
            _live.Arrivals.Clear();
        }
        else if ((_live.Arrivals.Count > 0 || _live.IsOverfull || _live.IsOverTarget || type.Cache.EvictsNow is not null) && states.KeepsBytes)
        {
            Sweep(StepsPerTrim + (2 * _live.Arrivals.Count));
        }
    }

    /// <summary>
    /// Makes a key's index entries before its command is answered, so that the memory guard sees them. Each time takes a quarter more items,
    /// so a key that grows item by item pays a constant for each.
    /// </summary>
    private void PackIfGrown(string key)
    {
        ref KeptMachine kept = ref _live.At(key);
        if (!Unsafe.IsNullRef(ref kept) && type.CountIndexedItems(kept.Machine) - kept.PackedItems > UnpackedItems + (kept.PackedItems / 4))
        {
            TryPack(key, verifies: false);
        }
    }

    private void Sweep(int steps)
    {
        while (_live.Arrivals.TryPop(out string? key))
        {
            // Only an export tells the size of a new machine.
            ref KeptMachine kept = ref _live.At(key);
            bool isNew = !Unsafe.IsNullRef(ref kept) && kept.ExportedBytes == 0;
            if (!Unsafe.IsNullRef(ref kept) && (IsSized(kept) || TryPack(key, verifies: false) == true) && !_live.Admits(key, kept, isNew))
            {
                TryEvict(key);
            }
        }

        bool evictsAll = type.Cache.EvictsNow?.Invoke() == true;

        // A second lap would find even the busiest key unused.
        steps = evictsAll ? steps : Math.Min(steps, _live.Count);
        for (; steps > 0 && (evictsAll ? _live.Count > 0 : _live.IsOverfull || _live.IsOverTarget); steps--)
        {
            if (_live.NextUnused() is not { } unused)
            {
                continue;
            }

            bool isWanted = evictsAll || _live.IsOverfull || (_live.IsTargeted(unused) && !HasGrownLarge(_live.At(unused)));
            if (!isWanted || !TryEvict(unused))
            {
                _live.Excuse(unused);
            }
        }
    }

    /// <summary>Among the few keys that always stay, the arguments of the first command are estimate enough.</summary>
    private bool IsSized(in KeptMachine kept) => kept.ExportedBytes > 0 || (kept.Size > 0 && _live.Count <= CacheLimits.LeastKeys);

    /// <summary>The target knows only the size of the last export.</summary>
    private bool HasGrownLarge(in KeptMachine kept) => !kept.IsPacked && states.Images.Exceeds(kept.Machine, states.LargeBytes);

    private bool TryEvict(string key)
    {
        ref KeptMachine kept = ref _live.At(key);
        if (!locks.IsLocked(key) && (kept.IsRestorable ??= _isExact && kept.IsPacked ? true : TryPack(key, verifies: !_isExact)) == true)
        {
            Invariant.Require(kept.IsPacked, $"key '{key}' would lose its last commands");
            _live.Remove(key);
            return true;
        }

        return false;
    }

    /// <returns>Null if the process has failed, which says nothing about the next attempt.</returns>
    private bool? TryPack(string key, bool verifies)
    {
        try
        {
            return states.TryCapture(key, out KeyRecord record, out _) && (!verifies || RoundTrips(record.Bytes.Span));
        }
        catch (Exception error) when (HandlerFailure.IsOfTheProcess(error) && error is not InvariantViolatedException)
        {
            // Nothing is lost, so the replica need not halt.
            return null;
        }
    }

    private bool RoundTrips(ReadOnlySpan<byte> state)
    {
        bool isSame = type.TryImport(state, out object? copy, out _) && type.TryExport(copy, _again, out _)
            && state.SequenceEqual(_again.WrittenSpan);
        _again = _again.Capacity > ScratchBytes ? new() : _again;
        return isSame;
    }
}
