namespace Dike.TestCluster.Tests.Backup;

[StateMachine(Scope = StateScope.Partition)]
internal sealed partial class Board
{
    private readonly StateList<string> _lines = [];

    [Command]
    public string Append(string text)
    {
        _lines.Add(text);
        return string.Concat(_lines);
    }
}

// Other builds of Note. Tests rename the machine in a backup to one of these names, which have the same length.
[StateMachine("Type", Version = 2)]
internal sealed partial class NoteOfAnotherType
{
    private long _text;

    [Command]
    public void Append(string text) => _text += text.Length;
}

[StateMachine("Past")]
internal sealed partial class NoteOfVersionOne
{
    private string _text = "";

    [Command]
    public void Append(string text) => _text += text;
}

[StateMachine("Less", Version = 2)]
internal sealed partial class NoteWithoutAppend
{
    private string _text = "";

    [Command]
    public void Add(string text) => _text += text;
}

[StateMachine("Next", Version = 3)]
internal sealed partial class NextNote
{
    private string _text = "";

    [Command]
    public void Append(string text) => _text += text;

    [Query]
    public int Length() => _text.Length;
}

[StateMachine("Note", Version = 2)]
internal sealed partial class NoteOfLines
{
    [RenamedFrom("_text")]
    private readonly StateList<string> _lines = [];

    [Command]
    public void Append(string text, int times = 2) => _lines.Add(string.Concat(Enumerable.Repeat(text, times)));

    [Query]
    public string Read() => string.Join('/', _lines);

    [Migrate(nameof(_lines))]
    private static string[] FromText(string old) => old == "bad" ? throw new FormatException() : [old, old];
}

/// <summary>A later build of the machine in the backup of release 0.2. It lacks the member _deposits.</summary>
[StateMachine("Account")]
internal sealed partial class LaterAccount
{
    [RenamedFrom("_balance")]
    private decimal _total;
    private int _bonus = 5;

    [Command]
    public decimal Deposit(decimal amount, string source) => _total += amount;

    [Query]
    public decimal Total() => _total + _bonus;
}
