using System.Collections.Concurrent;

namespace Dike.Testing.Workloads;

/// <summary>Its command runs out of memory whenever its fuse says so.</summary>
[StateMachine]
internal sealed partial class Trap
{
    private readonly List<int> _entries = [];

    [Command]
    public void Enter(int entry, string fuse)
    {
        TrapFuses.Pass(fuse);
        _entries.Add(entry);
    }

    [Query]
    public int[] Entries() => [.. _entries];
}

/// <summary>Stands for the memory of the nodes, which differs from one run of a command to the next.</summary>
internal static class TrapFuses
{
    private static readonly ConcurrentDictionary<string, (int Passes, int Blows)> Left = new();

    /// <summary>So many runs succeed, then so many fail, and all later ones succeed.</summary>
    public static void Set(string fuse, int passes, int blows) => Left[fuse] = (passes, blows);

    public static void Mend(string fuse) => Left.TryRemove(fuse, out _);

    public static void Pass(string fuse)
    {
        if (!Left.TryGetValue(fuse, out (int Passes, int Blows) left))
        {
            return;
        }

        Left[fuse] = left.Passes > 0 ? (left.Passes - 1, left.Blows) : (0, Math.Max(0, left.Blows - 1));
        if (left is { Passes: 0, Blows: > 0 })
        {
            throw new InsufficientMemoryException();
        }
    }
}
