using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Node.Runtime;

/// <summary>
/// The names that a machine's members had before their renames. A data directory remembers them after <c>[RenamedFrom]</c> is deleted.
/// A build that reuses one looks, to a backup or directory from before the rename, like a build that only adds the renamed member.
/// So the nodes that have seen the rename refuse that build. Pure.
/// </summary>
internal sealed class FormerNames
{
    private const string NoteKind = "former";

    private readonly string _machine;
    private readonly HashSet<string> _members;
    private readonly (ContractLine Member, string Name)[] _all;

    /// <param name="build">The machine in this build.</param>
    /// <param name="stored">The stored contract of the last build, with its <see cref="Notes"/>.</param>
    public FormerNames(MachineSchema build, string stored)
    {
        _machine = build.Sheet.Machine;
        ContractLine[] members = [.. build.Sheet.Lines.Where(line => line is { IsMember: true, IsRetired: false })];
        _members = [.. members.Select(member => member.Name)];
        ILookup<string, string> remembered =
            SchemaNote.AllIn(stored, _machine).Where(note => note.Kind == NoteKind).ToLookup(note => note.Place, note => note.Value);
        _all =
        [
            .. from member in members
               let declared = build.Notes(SchemaNote.Renamed, member.Name)
               let places = declared.Select(name => SchemaNote.MemberOf(member.Owner, name)).Append(member.Name)
               from name in declared.Union(places.SelectMany(place => remembered[place]))
               where name != member.Member.Name
               select (member, name),
        ];
    }

    /// <summary>Why this build must not run, or null.</summary>
    public string? Reuse => _all.Where(IsReused).Select(Explain).FirstOrDefault();

    /// <summary>The comments to store with this build's contract.</summary>
    public string Notes => string.Concat(
        _all.Where(former => !IsReused(former)).Select(former => new SchemaNote(NoteKind, former.Member.Name, former.Name).ToLine(_machine)));

    private bool IsReused((ContractLine Member, string Name) former) => _members.Contains(SchemaNote.MemberOf(former.Member.Owner, former.Name));

    private string Explain((ContractLine Member, string Name) former)
    {
        string renamed = former.Member.Member.Name;
        return $"In {_machine}, {SchemaNote.MemberOf(SchemaNote.ShortNameOf(former.Member.Owner), former.Name)} has the earlier name of {renamed}. "
            + $"A backup or a data directory from before that rename would give it the data of {renamed}. Give it another name.";
    }
}
