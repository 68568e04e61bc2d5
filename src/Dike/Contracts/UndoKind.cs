using System.ComponentModel;

namespace Dike;

/// <summary>What it takes to undo a command that throws or rejects. It follows from the types of the state, and decides nothing but the cost. Set by generated code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum UndoKind
{
    /// <summary>The state is exported after every command that is not <see cref="IStateMachine{TSelf}.ProvenCommands">proven</see>, because some values of it cannot be, or an import may be another graph of objects; that export is what the next command is undone to.</summary>
    Export,

    /// <summary>The state is exported now and then. A command is undone by importing that and running the commands since.</summary>
    Replay,

    /// <summary>Nothing that the fields hold can change, so the dispatch table puts the fields back by itself.</summary>
    Fields,
}
