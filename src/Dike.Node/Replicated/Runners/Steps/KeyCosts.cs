using System.Numerics;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Measures what the keys of one ring cost a procedure that changes them. Only the sizes of exports count, which are the same on every replica
/// wherever it keeps a key. Owned by the <see cref="RingSteps"/>.
/// </summary>
internal sealed class KeyCosts(StateTable states)
{
    private const int KeptKeys = 256;

    // In the order of the undo records.
    private readonly List<Cost> _keys = [];
    private readonly List<string> _changedAgain = [];
    private int _lookUps;

    /// <summary>Whether a key is weighed if it has its first command now.</summary>
    public bool Weighs { get; set; }

    /// <summary>The largest sizes that the weighed keys were seen to have, in sum.</summary>
    public long HeldBytes { get; private set; }

    /// <summary>A key has its first command, and gets the next place.</summary>
    public void Add() => _keys.Add(new Cost { IsWeighed = Weighs, LookUps = _lookUps });

    public bool IsWeighed(int place) => _keys[place].IsWeighed;

    public void NoteSize(int place, int bytes)
    {
        ref Cost cost = ref CollectionsMarshal.AsSpan(_keys)[place];
        Invariant.Require(cost.IsWeighed, $"the size of key {place}, which does not count");
        HeldBytes += Math.Max(0, bytes - cost.Bytes);
        cost.Bytes = Math.Max(cost.Bytes, bytes);
    }

    /// <summary>A command has succeeded. A key is weighed whenever its commands have doubled, so that a loop on one key stays linear.</summary>
    public void NoteCommand(int place, string key)
    {
        ref Cost cost = ref CollectionsMarshal.AsSpan(_keys)[place];
        if (cost.LookUps != _lookUps)
        {
            cost.LookUps = _lookUps;
            _changedAgain.Add(key);
        }

        if (cost.IsWeighed && BitOperations.IsPow2(++cost.Commands)
            && states.Find(key) is { } machine && states.TryExport(machine, out ReadOnlySpan<byte> state, out _))
        {
            NoteSize(place, state.Length);
        }
    }

    /// <summary>A look-up has packed the changed keys.</summary>
    /// <returns>The work, in bytes, for those that an earlier look-up of the procedure has seen too.</returns>
    public long NoteLookUp(IndexDefinition index)
    {
        FollowedKeys followed = states.Indexes!.Followed;
        long work = followed.TakeWork();
        foreach (string key in _changedAgain)
        {
            if (!followed.Contains(key))
            {
                work += (long)states.PackedBytesOf(key) * (index.Collection >= 0 ? FollowedEntries.WorkPerIndexedByte : 1);
                followed.Offer(key);
            }
        }

        _changedAgain.Clear();
        _lookUps++;
        return work;
    }

    public void Clear()
    {
        _keys.Clear();
        _keys.Capacity = Math.Min(_keys.Capacity, KeptKeys);
        _changedAgain.Clear();
        _changedAgain.Capacity = Math.Min(_changedAgain.Capacity, KeptKeys);
        _lookUps = 0;
        Weighs = false;
        HeldBytes = 0;
    }

    private struct Cost
    {
        public bool IsWeighed { get; init; }

        public int Bytes { get; set; }

        public int Commands { get; set; }

        /// <summary>How many look-ups came before its last command.</summary>
        public int LookUps { get; set; }
    }
}
