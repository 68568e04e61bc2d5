using System.Reflection.Metadata;
using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Identity;

/// <summary>A member of an assembly, as code outside it names it. Overloads with as many parameters count as one.</summary>
/// <param name="Assembly">The assembly's name.</param>
/// <param name="Type">The type's full name, with a plus before each nested type.</param>
/// <param name="Name">The member's name.</param>
/// <param name="Parameters">Their number, or -1 for a field.</param>
internal sealed record LibraryMember(string Assembly, string Type, string Name, int Parameters);

/// <summary>Follows the calls of a workflow through its libraries, and sums up the methods that they reach in each.</summary>
internal sealed class LibraryReach(LibraryFiles files) : IDisposable
{
    private readonly Dictionary<string, LibraryMethods?> _libraries = [];

    public void Dispose()
    {
        foreach (LibraryMethods? library in _libraries.Values)
        {
            library?.Dispose();
        }
    }

    public List<OutlineMark> MarksOf(IEnumerable<ISymbol> used)
    {
        var sums = new SortedDictionary<string, SortedSet<string>>(StringComparer.Ordinal);
        HashSet<LibraryMember> members = [];
        HashSet<(LibraryMethods, MethodDefinitionHandle)> methods = [];
        for (var open = new Stack<LibraryMember>(used.SelectMany(MembersOf)); open.Count > 0;)
        {
            LibraryMember member = open.Pop();
            if (!members.Add(member) || Find(member.Assembly) is not { } library)
            {
                continue;
            }

            if (!sums.TryGetValue(member.Assembly, out SortedSet<string>? sum))
            {
                sum = new(StringComparer.Ordinal);
                sums.Add(member.Assembly, sum);
            }

            foreach (MethodDefinitionHandle method in library.Find(member).Where(one => methods.Add((library, one))))
            {
                MethodSummary summary = library.Summarize(method);
                summary.Uses.ForEach(open.Push);
                sum.Add(string.Join("\0", summary.Facts));
            }
        }

        return
        [
            .. from sum in sums
               let hash = WorkflowOutlines.ShortHashOf(string.Join("\n", sum.Value.Where(facts => facts.Length > 0).Prepend(sum.Key)))
               select new OutlineMark("the code that it calls in " + sum.Key, hash, MustMatch: !Find(sum.Key)!.IsPackage),
        ];
    }

    private static IEnumerable<LibraryMember> MembersOf(ISymbol? symbol) => symbol?.OriginalDefinition switch
    {
        IMethodSymbol { ReducedFrom: { } extension } => MembersOf(extension),
        IMethodSymbol { ContainingType: not null } method => [MemberOf(method, method.Parameters.Length)],
        IPropertySymbol property => MembersOf(property.GetMethod).Concat(MembersOf(property.SetMethod)),
        IFieldSymbol { IsStatic: true } field => [MemberOf(field, -1)],
        _ => [],
    };

    private static LibraryMember MemberOf(ISymbol member, int parameters) =>
        new(member.ContainingAssembly.Name, SymbolNames.MetadataNameOf(member.ContainingType), member.MetadataName, parameters);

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
