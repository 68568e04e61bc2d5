namespace Dike.Compatibility;

/// <summary>The contracts of several machines: those in a project's contract files, or those of a build. Never changed.</summary>
internal sealed class ContractSet
{
    public const string ShippedFile = "DikeContracts.Shipped.txt";
    public const string UnshippedFile = "DikeContracts.Unshipped.txt";

    private readonly SortedDictionary<string, ContractSheet> _sheets = new(StringComparer.Ordinal);

    /// <param name="texts">Lines of contracts; later ones replace earlier ones about the same thing. What is no such line is left out, see <see cref="FindFaults"/>.</param>
    public ContractSet(params string[] texts)
    {
        IEnumerable<ContractLine> lines = texts.SelectMany(LinesOf).Select(line => ContractLine.Parse(line.Text)).OfType<ContractLine>();
        foreach (IGrouping<string, ContractLine> machine in lines.GroupBy(line => line.Machine, StringComparer.Ordinal))
        {
            _sheets.Add(machine.Key, new ContractSheet(machine.Key, machine));
        }
    }

    /// <summary>In the order of their names.</summary>
    public IEnumerable<ContractSheet> Sheets => _sheets.Values;

    /// <summary>What is wrong with the text of one file, with the numbers of its lines from 0.</summary>
    public static IEnumerable<(int Line, string Fault)> FindFaults(string text)
    {
        var set = new ContractSet(text);
        foreach ((int number, string one) in LinesOf(text))
        {
            if (ContractLine.Parse(one) is not { } line)
            {
                yield return (number, $"'{one}' is no line of a contract");
            }
            else if (line is { Kind: LineKind.State or LineKind.Member, IsRetired: false, Member: { Type: not ContractDiff.EnumValue } member }
                && set.Find(line.Machine)!.MembersOf(line.Owner).TakeWhile(other => other.Name != member.Name).FirstOrDefault(other => other.Id == member.Id) is { } twin)
            {
                // Two branches have each appended one.
                yield return (number, $"{line.Title} has the same id as {twin.Name}");
            }
        }
    }

    public ContractSheet? Find(string machine) => _sheets.TryGetValue(machine, out ContractSheet? sheet) ? sheet : null;

    public override string ToString() => string.Concat(Sheets);

    private static IEnumerable<(int Number, string Text)> LinesOf(string text) =>
        text.Split('\n').Select((line, number) => (Number: number, Text: line.Trim())).Where(line => line.Text.Length > 0 && line.Text[0] != '#');
}
