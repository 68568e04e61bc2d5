using System.Buffers.Binary;
using System.Numerics;

namespace Dike.TestCluster.Tests.Ids;

/// <summary>Runs the generator behind <see cref="DeterministicRandom"/> backwards, from a GUID that is its raw output.</summary>
internal static class GuidGuesser
{
    private const ulong Gamma = 0x9E3779B97F4A7C15;

    /// <summary>Whether the second GUID follows from the first.</summary>
    public static bool CanGuess(Drawn drawn)
    {
        ulong high = BinaryPrimitives.ReadUInt64BigEndian(drawn.First.ToByteArray(bigEndian: true));
        for (ulong version = 0; version < 16; version++)
        {
            ulong output = (high & ~0xF000UL) | (version << 12);
            ulong state = BitOperations.RotateRight(output * 0x8E38E38E38E38E39, 7) * 0xCCCCCCCCCCCCCCCD;
            CommandContext twin = CommandContext.ForTest(seed: (Unmix(state) - Gamma - Gamma) ^ Mix(1 + Gamma), index: 1);
            if (twin.NewGuid() == drawn.First && twin.NewGuid() == drawn.Second)
            {
                return true;
            }
        }

        return false;
    }

    private static ulong Mix(ulong z)
    {
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }

    private static ulong Unmix(ulong z)
    {
        z = (z ^ (z >> 31) ^ (z >> 62)) * 0x319642B2D24D8EC3;
        z = (z ^ (z >> 27) ^ (z >> 54)) * 0x96DE1B173F119089;
        return z ^ (z >> 30) ^ (z >> 60);
    }
}
