using Dike.Benchmarks.Figures;
using Dike.Node.Groups;

namespace Dike.Benchmarks.Generated;

/// <summary>Undone by its dispatch table.</summary>
[StateMachine]
internal sealed partial class FlatSum
{
    private long _sum;

    public string Name { get; set; } = "";

    [Command]
    public long Add(long n) => _sum += n;
}

/// <summary>The same command beside a collection: its dispatch table does nothing for an undo.</summary>
[StateMachine]
internal sealed partial class ListSum
{
    private long _sum;

    public List<long> Ballast { get; } = [];

    [Command]
    public long Add(long n) => _sum += n;
}

/// <summary>What a command that succeeds pays for each <see cref="UndoKind"/>: dispatch with the steps that a group adds to it, against dispatch alone.</summary>
internal static class UndoRuns
{
    private static readonly byte[] Arguments = BitConverter.GetBytes(1L);

    public static IEnumerable<Figure> Measure(GeneratedOptions options)
    {
        Action bare = Dispatch(new ListSum());
        return
        [
            .. Loops.Compare(options, "undo_fields", 0, Dispatch(new FlatSum()), "dispatch", bare),
            .. Loops.Compare(options, "undo_replay", 100, WithPoints(100, UndoKind.Replay), "dispatch", bare),
            .. Loops.Compare(options, "undo_replay_large", 10_000, WithPoints(10_000, UndoKind.Replay), "dispatch", bare),
            .. Loops.Compare(options, "undo_export", 100, WithPoints(100, UndoKind.Export), "dispatch", bare),
        ];
    }

    private static Action Dispatch<T>(T machine)
        where T : class, IStateMachine<T>
    {
        var scratch = new MachineCallScratch(hasPackables: false);
        uint tag = T.Contract.Methods[0].Tag;
        return () =>
        {
            var call = new MachineCall(tag, Arguments, scratch);
            T.Invoke(machine, ref call);
        };
    }

    private static Action WithPoints(int items, UndoKind kind)
    {
        var machine = new ListSum();
        machine.Ballast.AddRange(new long[items]);
        var points = new UndoPoints(new MachineType<ListSum>());
        Action dispatch = Dispatch(machine);
        return () =>
        {
            points.TryGet(machine, out UndoPoint? point, out _);
            dispatch();
            if (kind == UndoKind.Export)
            {
                points.TryRestart(machine, out _, out _);
            }
            else
            {
                point!.Add(new PastCommand(default, default, 0, Arguments.Length, null), Arguments);
            }
        };
    }
}
