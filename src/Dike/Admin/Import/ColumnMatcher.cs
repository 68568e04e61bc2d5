using Dike.Json;
using Dike.Migration;

namespace Dike.Import;

/// <summary>The column of the key, and that of each member of <paramref name="Owner"/> or -1. The owner is the arguments, or the only one.</summary>
internal sealed record ColumnMap(string[] Names, int Key, Layout Owner, int[] OfMembers, bool IgnoresUnnamed)
{
    public int Origin { get; } = Array.IndexOf(Names, ColumnMatcher.Origin);

    public int Error { get; } = Array.IndexOf(Names, ColumnMatcher.Error);

    public int Check { get; } = Array.IndexOf(Names, ColumnMatcher.Check);

    public int Read { get; } = Array.IndexOf(Names, ColumnMatcher.Read);

    /// <summary>Whether every member has a column, so that no other column can be meant for one.</summary>
    public bool IsComplete { get; } = !OfMembers.Contains(-1);

    /// <summary>Whether a file of rejected rows has added the column.</summary>
    public bool IsAdded(int column) => column == Origin || column == Error || column == Check || column == Read;
}

/// <summary>Matches columns to a command's parameters, whatever their case, spaces, hyphens and underscores.</summary>
internal sealed class ColumnMatcher(ImportTarget target, DikeImportOptions options, ImportFaults faults, SkippedLines skipped)
{
    /// <summary>In CSV, it also says that a leading apostrophe only protects a cell from spreadsheets.</summary>
    public const string ExportedKey = "$key";

    /// <summary>Where a rejected row first came from. It tells the row from an equal one that was applied.</summary>
    public const string Origin = "$row";

    /// <summary>Why a row was rejected, and in which import. So even an unchanged file of rejected rows is a new import.</summary>
    public const string Error = "$error";

    /// <summary>Shows whether a rejected row has lost characters; see <see cref="CsvRejects"/>.</summary>
    public const string Check = "$check";

    /// <summary>How the import that rejected a row has read its columns; see <see cref="ColumnReadings"/>.</summary>
    public const string Read = "$read";

    private const int LongestName = 1000;
    private const int ShortestStem = 3;

    private readonly Dictionary<Layout, Dictionary<string, int>> _members = [];
    private readonly ILookup<string, string?> _renamed = options.Columns.ToLookup(pair => Fold(pair.Key), pair => pair.Value);

    /// <summary>How much these names look like the header.</summary>
    public int Score(string[] names) => (KeyOf(names) < 0 ? 0 : 2) + Matches(OwnerOf(names), names) + names.Count(IsIgnored);

    /// <summary>Null after a fault.</summary>
    public ColumnMap? Match(long line, string[] names)
    {
        long before = faults.Count;
        int key = KeyOf(names);
        Layout owner = OwnerOf(names);
        WebMember[] members = target.Json.MembersOf(owner);
        int[] columns = Array.ConvertAll(members, _ => -1);
        if (key < 0)
        {
            faults.Add(line, null, $"there is no column '{options.KeyColumn ?? "key"}'. "
                + "Name the column of the keys with --key (KeyColumn). A CSV file needs a header.");
        }

        List<int> unknown = [];
        foreach ((int column, string name) in names.Index().Where(one => one.Item.Length > 0 && !IsIgnored(one.Item)))
        {
            int member = MemberOf(owner, name);
            if (member >= 0 && columns[member] < 0)
            {
                columns[member] = column;
            }
            else if (member >= 0 || column != key)
            {
                unknown.Add(column);
            }
        }

        foreach (int column in unknown)
        {
            string? doubt = key < 0 ? "it is unknown." : FindDoubt(names[column], names[key], members, columns, owner);
            if (names[column].Contains(SourceText.Undecodable, StringComparison.Ordinal))
            {
                faults.Add(line, ImportFaults.Column(column, names[column]), SourceText.EncodingAdvice);
            }
            else if (doubt is null)
            {
                skipped.AddColumn($"the column '{ErrorText.ShortKey(names[column])}'");
            }
            else
            {
                faults.Add(line, ImportFaults.Column(column, names[column]), $"{doubt} {options.Command} takes "
                    + $"({string.Join(", ", members.Select(one => one.Name))}). Give --column COLUMN=PARAMETER or --ignore COLUMN (Columns).");
            }
        }

        foreach (WebMember missing in members.Where((member, index) => columns[index] < 0 && member.Default is null && !member.TakesNull))
        {
            faults.Add(line, null, $"the column '{missing.Name}' is missing.");
        }

        return faults.Count == before ? new ColumnMap(names, key, owner, columns, _renamed.Contains("")) : null;
    }

    public int KeyOf(string[] names)
    {
        string wanted = Fold(options.KeyColumn ?? (names.Contains(ExportedKey) ? ExportedKey : "key"));
        return Array.FindIndex(names, name => Fold(name) == wanted);
    }

    /// <summary>Whether a header could have this name.</summary>
    public bool IsKnown(Layout owner, string name) => name.Length > 0 && (MemberOf(owner, name) >= 0 || IsIgnored(name));

    /// <summary>Whether a key alone is no row, either with empty cells for the other columns or without those.</summary>
    public bool NeedsMoreThanKey(ColumnMap map, bool hasEmptyCells) => target.Json.MembersOf(map.Owner)
        .Where((member, index) => map.OfMembers[index] != map.Key && member.Default is null && !member.TakesNull)
        .Any(member => !hasEmptyCells || member.Layout.Kind != "String");

    /// <summary>The columns that a sheet could add up.</summary>
    public int[] NumericColumnsOf(ColumnMap map) =>
    [
        .. from pair in target.Json.MembersOf(map.Owner).Zip(map.OfMembers)
           where pair.Second >= 0 && pair.Second != map.Key && WebJson.IsNumber(CellText.ScalarOf(pair.First.Layout))
           select pair.Second,
    ];

    /// <summary>Equal for the names that match.</summary>
    public static string Fold(string name) => name.Length > LongestName
        ? name
        : string.Concat(name.Where(one => one is not ('_' or '-') && !char.IsWhiteSpace(one))).ToUpperInvariant();

    /// <summary>Whether one name contains the other, or they differ only by a slip in the middle, as <c>amuont</c> and <c>amount</c> do.</summary>
    private static bool Resembles(string one, string other)
    {
        (string shorter, string longer) = one.Length <= other.Length ? (one, other) : (other, one);
        int start = shorter.AsSpan().CommonPrefixLength(longer);
        int end = shorter.Skip(start).Reverse().Zip(longer.Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        return (shorter.Length >= ShortestStem && longer.Contains(shorter, StringComparison.Ordinal))
            || (start + end >= ShortestStem && longer.Length - start - end <= 2);
    }

    /// <summary>Why a column that fills no member may still be meant for one. Null if it can be left out.</summary>
    private string? FindDoubt(string name, string key, WebMember[] members, int[] columns, Layout owner)
    {
        if (MemberOf(owner, name) >= 0 || Fold(name) == Fold(key))
        {
            return "it is repeated.";
        }

        if (_renamed.Contains(Fold(name)))
        {
            return "it is renamed to an unknown parameter.";
        }

        if (Array.Find(members, member => Resembles(Fold(name), Fold(member.Name))) is { } similar)
        {
            return $"it is unknown, and resembles '{similar.Name}'.";
        }

        return Array.IndexOf(columns, -1) is >= 0 and int open ? $"it is unknown, and may be meant for '{members[open].Name}'." : null;
    }

    private bool IsIgnored(string name) => name is Origin or Error or Check or Read || _renamed[Fold(name)].Contains(null);

    private int MemberOf(Layout owner, string column)
    {
        if (!_members.TryGetValue(owner, out Dictionary<string, int>? byName))
        {
            IEnumerable<(string Name, int Index)> current = owner.Members.Select((one, index) => (Fold(one.Name), index));
            IEnumerable<(string Name, int Index)> old = owner.Members.SelectMany((one, index) => one.OldNames.Select(name => (Fold(name), index)));
            byName = current.Concat(old).DistinctBy(one => one.Name).ToDictionary();
            _members[owner] = byName;
        }

        return byName.GetValueOrDefault(Fold(_renamed[Fold(column)].FirstOrDefault() ?? column), -1);
    }

    private int Matches(Layout owner, string[] names) => names.Select(name => MemberOf(owner, name)).Where(index => index >= 0).Distinct().Count();

    private Layout OwnerOf(string[] names) =>
        target.Arguments.Members is [{ Layout: { Form: LayoutForm.Class or LayoutForm.Struct, Cases: [] } only }]
        && Matches(only, names) > Matches(target.Arguments, names)
            ? only
            : target.Arguments;
}
