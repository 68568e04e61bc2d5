using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Told of every handler before it runs and after it has ended. One that never returns holds up all groups of its node, and only somebody outside their thread can say so.
/// Called for each command: it must cost next to nothing.
/// </summary>
internal interface IHandlerNotes
{
    /// <summary>A clock that never goes back, for choices that change a cost and no result. Not read for each command.</summary>
    TimeSpan Now { get; }

    /// <summary>The same in microseconds, which is dearer to read.</summary>
    TimeSpan PreciseNow => Now;

    /// <summary>Told of a procedure as a whole, while this one is told of its steps. Null if nobody watches.</summary>
    IHandlerNotes? OfProcedures => null;

    void Enter(in HandlerCall call);

    /// <summary>The state was exported behind the command that runs, in so many bytes, which a proof would have spared.</summary>
    void Checked(int bytes);

    /// <summary>Whether the command that runs is to have a <see cref="Rehearsal"/>. Asked once of each that could.</summary>
    bool WantsRehearsal();

    /// <summary>The rehearsal of the command that runs has shown this of a restored copy.</summary>
    void Differs(string difference);

    void Leave();
}

/// <summary>A handler that runs.</summary>
/// <param name="Group">The group.</param>
/// <param name="Machine">Its machine.</param>
/// <param name="Method">The number of the command or query.</param>
/// <param name="Key">The key.</param>
/// <param name="Slot">The command's slot; of a query the last applied one.</param>
internal readonly record struct HandlerCall(GroupDescription Group, MachineContract Machine, uint Method, string Key, Slot Slot)
{
    public bool IsQuery() => Machine.Find(Method) is { IsQuery: true };

    public string MethodName() => Machine.Find(Method)?.Name ?? Method.ToString("x8", null);

    public string Describe() => $"{Machine.Name}.{MethodName()} on key '{PlainText.Escape(Key)}'";
}
