using System.Runtime.CompilerServices;

namespace Dike.Benchmarks.Cluster;

/// <summary>The machine under load: some bytes per key, replaced by each command.</summary>
[StateMachine]
public sealed partial class Register
{
    private byte[] _value = [];

    /// <summary>Replaces the value.</summary>
    /// <returns>How long it is now.</returns>
    [Command]
    public Reply<int> Put(byte[] value)
    {
        _value = value;
        return value.Length;
    }

    /// <summary>A handler that takes CPU time.</summary>
    [Command]
    public Reply<ulong> Compute(int rounds) => Mix((ulong)_value.Length + 1, rounds);

    /// <summary>The value.</summary>
    [Query]
    public byte[] Read() => _value;

    /// <summary>Xorshift: each round needs the one before, so the time is proportional to the rounds.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    internal static ulong Mix(ulong state, int rounds)
    {
        for (int round = 0; round < rounds; round++)
        {
            state ^= state << 7;
            state ^= state >> 9;
        }

        return state;
    }
}
