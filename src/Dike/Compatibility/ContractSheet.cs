namespace Dike.Compatibility;

/// <summary>The contract of one machine: all its lines, in an order that depends on nothing but them. Of two about the same thing the later counts. Never changed.</summary>
internal sealed class ContractSheet
{
    private readonly Dictionary<(LineKind, string), ContractLine> _byKey = [];
    private readonly ILookup<string, ContractLine> _members;

    public ContractSheet(string machine, IEnumerable<ContractLine> lines)
    {
        Machine = machine;
        foreach (ContractLine line in lines)
        {
            _byKey[line.Key] = line;
        }

        Lines =
        [
            .. _byKey.Values.OrderBy(line => line.Kind == LineKind.Member ? LineKind.Type : line.Kind)
                .ThenBy(line => line.IsMember ? line.Owner : line.Name, StringComparer.Ordinal)
                .ThenBy(line => line.IsMember ? line.Member.Id : decimal.MinValue)
                .ThenBy(line => line.Name, StringComparer.Ordinal),
        ];
        _members = Lines.Where(line => line.IsMember).ToLookup(line => line.Owner, StringComparer.Ordinal);
    }

    public string Machine { get; }

    /// <summary>Retired ones included.</summary>
    public IReadOnlyList<ContractLine> Lines { get; }

    /// <summary>The line about the machine itself; null if it is retired, or missing.</summary>
    public ContractLine? Head => Find(LineKind.Machine, "");

    public IEnumerable<ContractLine> Methods => Lines.Where(line => line.IsMethod && !line.IsRetired);

    public IEnumerable<ContractLine> Commands => Methods.Where(line => line.Kind == LineKind.Command);

    /// <summary>Null if there is none, or it is retired. Queries are found as commands.</summary>
    public ContractLine? Find(LineKind kind, string name) => _byKey.TryGetValue((kind, name), out ContractLine? line) && !line.IsRetired ? line : null;

    public bool IsRetired(ContractLine like) => _byKey.TryGetValue(like.Key, out ContractLine? line) && line.IsRetired;

    /// <summary>The members of a type, or with an empty name those of the state, in the order of their ids.</summary>
    public IReadOnlyList<ContractPart> MembersOf(string owner) => [.. _members[owner].Where(line => !line.IsRetired).Select(line => line.Member)];

    public IEnumerable<ContractPart> RetiredMembersOf(string owner) => _members[owner].Where(line => line.IsRetired).Select(line => line.Member);

    /// <summary>The greatest id that a member has or had; 0 if there never was one.</summary>
    public decimal LastIdOf(string owner) => _members[owner].LastOrDefault()?.Member.Id ?? 0;

    public override string ToString() => string.Concat(Lines.Select(line => line + "\n"));
}
