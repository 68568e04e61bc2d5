using System.Collections.Concurrent;

namespace Dike.Testing.Tests.Poison;

/// <summary>Stands for the memory of the nodes: a command that names a fuse succeeds a number of times, and then fails.</summary>
internal static class Fuses
{
    private static readonly ConcurrentDictionary<string, int> RunsLeft = new();

    public static void Set(string fuse, int runs) => RunsLeft[fuse] = runs;

    public static bool Blows(string fuse) => RunsLeft.AddOrUpdate(fuse, -1, (_, left) => left - 1) < 0;
}
