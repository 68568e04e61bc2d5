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

    /// <summary>Its step has succeeded when it runs out of memory.</summary>
    [Procedure]
    private static void EnterFirst(string key, int entry, string fuse, ProcedureContext call)
    {
        call.Trap(key).Enter(entry, "");
        TrapFuses.Pass(fuse);
    }

    [Query]
    public int[] Entries() => [.. _entries];
}

/// <summary>Stands for the memory of the nodes, which differs from one run of a command to the next.</summary>
internal static class TrapFuses
{
    /// <summary>Ends the name of a fuse that fails as one large allocation does, which a replica can undo.</summary>
    public const string AtOnce = " at once";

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
#pragma warning disable CA2201 // It stands for the runtime.
            throw fuse.EndsWith(AtOnce, StringComparison.Ordinal) ? new OutOfMemoryException() : new InsufficientMemoryException();
#pragma warning restore CA2201
        }
    }
}
