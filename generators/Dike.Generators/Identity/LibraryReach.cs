using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Identity;

/// <summary>A member of an assembly, as code outside it names it. Overloads with as many parameters count as one.</summary>
/// <param name="Assembly">The assembly's name.</param>
/// <param name="Type">The type's full name, with a plus before each nested type.</param>
/// <param name="Name">The member's name. Null for the type itself.</param>
/// <param name="Parameters">Their number, or -1 for a field.</param>
internal sealed record LibraryMember(string Assembly, string Type, string? Name, int Parameters)
{
    public static LibraryMember OfType(string assembly, string type) => new(assembly, type, null, 0);
}

/// <summary>Follows the calls of a workflow through its libraries, and hashes the methods that they reach in each.</summary>
internal sealed class LibraryReach(LibraryFiles files) : IDisposable
{
    private readonly Dictionary<string, LibraryMethods?> _libraries = [];
    private readonly Dictionary<string, List<LibraryMark>> _marks = [];

    public void Dispose()
    {
        foreach (LibraryMethods? library in _libraries.Values)
        {
            library?.Dispose();
        }
    }

    /// <summary>One mark for each library. The variants of a workflow mostly use the same members, and then share these.</summary>
    public List<LibraryMark> MarksOf(IEnumerable<ISymbol> used)
    {
        LibraryMember[] roots = [.. used.SelectMany(MembersOf).Distinct().OrderBy(KeyOf, StringComparer.Ordinal)];
        string key = string.Join("\n", roots.Select(KeyOf));
        if (!_marks.TryGetValue(key, out List<LibraryMark>? marks))
        {
            marks = [.. Follow(roots).Select(reached => reached.Value.ToMark(reached.Key))];
            _marks.Add(key, marks);
        }

        return marks;
    }

    private static string KeyOf(LibraryMember member) => $"{member.Assembly} {member.Type} {member.Name} {PieceReader.Format(member.Parameters)}";

    private static IEnumerable<LibraryMember> MembersOf(ISymbol? symbol) => symbol?.OriginalDefinition switch
    {
        IMethodSymbol { ReducedFrom: { } extension } => MembersOf(extension),
        IMethodSymbol { ContainingType: not null } method => [MemberOf(method, method.Parameters.Length)],
        IPropertySymbol property => MembersOf(property.GetMethod).Concat(MembersOf(property.SetMethod)),
        IFieldSymbol { IsStatic: true } field => [MemberOf(field, -1)],
        INamedTypeSymbol { ContainingAssembly: { } assembly } type => [LibraryMember.OfType(assembly.Name, SymbolNames.MetadataNameOf(type))],
        _ => [],
    };

    private static LibraryMember MemberOf(ISymbol member, int parameters) =>
        new(member.ContainingAssembly.Name, SymbolNames.MetadataNameOf(member.ContainingType), member.MetadataName, parameters);

    /// <summary>The order follows from the roots and the code alone, because <see cref="MethodText.NumberNames"/> counts by it.</summary>
    private SortedDictionary<string, ReachedCode> Follow(LibraryMember[] roots)
    {
        var reached = new SortedDictionary<string, ReachedCode>(StringComparer.Ordinal);
        HashSet<(LibraryMember, bool)> seen = [];
        for (var open = new Queue<(LibraryMember Member, bool IsEntry)>(roots.Select(root => (root, true))); open.Count > 0;)
        {
            (LibraryMember member, bool isEntry) = open.Dequeue();
            if (!seen.Add((member, isEntry)) || Find(member.Assembly) is not { } library)
            {
                continue;
            }

            if (!reached.TryGetValue(member.Assembly, out ReachedCode? code))
            {
                code = new ReachedCode(library);
                reached.Add(member.Assembly, code);
            }

            foreach (LibraryMember next in code.Add(member, isEntry))
            {
                open.Enqueue((next, next.Assembly != member.Assembly));
            }
        }

        return reached;
    }

    private LibraryMethods? Find(string name)
    {
        if (!_libraries.TryGetValue(name, out LibraryMethods? library))
        {
            library = files.PathOf(name) is { } path ? LibraryMethods.Read(name, path) : null;
            _libraries.Add(name, library);
        }

        return library;
    }
}
