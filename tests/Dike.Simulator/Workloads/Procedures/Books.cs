using System.Globalization;

namespace Dike.Testing.Workloads;

/// <summary>A ledger of immutable fields, with an index and a unique value.</summary>
[StateMachine, StateIndex("ByLength", nameof(_length)), DikeUnique("Title", nameof(_title))]
internal sealed partial class Scroll : LedgerBase
{
    private string _entries = "";
    private int _length;
    private string _title = "";

    [Command]
    public void Retitle(string title) => _title = title;

    [Query]
    public string Title() => _title;

    [Query]
    public int LengthPlus(int number, IEnumerable<int> others) => _length + number + others.Sum();

    protected override int Length() => _length;

    protected override int At(int place) => int.Parse(_entries.Split(' ')[place], CultureInfo.InvariantCulture);

    protected override void Add(int entry)
    {
        _entries += entry.ToString(CultureInfo.InvariantCulture) + " ";
        _length++;
    }
}

internal sealed class AlbumPage
{
    public int Entry { get; set; }
}

/// <summary>A ledger of mutable objects, whose state is checked after a command.</summary>
[StateMachine]
internal sealed partial class Album : LedgerBase
{
    private readonly List<AlbumPage> _pages = [];

    protected override int Length() => _pages.Count;

    protected override int At(int place) => _pages[place].Entry;

    protected override void Add(int entry) => _pages.Add(new AlbumPage { Entry = entry });
}

/// <summary>A ledger in other logs, so that its transactions lock the keys of procedures.</summary>
[StateMachine]
internal sealed partial class FarLedger : LedgerBase
{
    private readonly List<int> _entries = [];

    protected override int Length() => _entries.Count;

    protected override int At(int place) => _entries[place];

    protected override void Add(int entry) => _entries.Add(entry);
}
