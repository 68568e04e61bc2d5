using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Contracts;

/// <summary>
/// The members that another generator adds to a machine or to its types. Generators do not see each other's code, so the codecs leave those out. Only an analyzer sees both, and can tell by the
/// contract that was generated.
/// </summary>
internal sealed class UnseenMembers(Compilation compilation)
{
    /// <summary>How the paths of our generator's files go on behind what those of all generators have in common.</summary>
    private const string Own = "Dike.Generators.DikeGenerator";

    private const string OwnAssembly = "Dike.Generators";

    private readonly Lazy<string?> _generated = new(() => (
        from tree in compilation.SyntaxTrees
        let at = tree.FilePath.LastIndexOf(Own, StringComparison.Ordinal) - OwnAssembly.Length - 1
        where at >= 0
        select tree.FilePath.Remove(at)).FirstOrDefault());

    /// <summary>The contract that the generator has written for a machine; empty for a stub, null if there is none.</summary>
    public static string? GeneratedFor(MachineModel model, Compilation compilation) =>
        (compilation.Assembly.GetTypeByMetadataName(model.Interface.Replace("global::", "").Replace("@", ""))?.GetMembers("Contract").FirstOrDefault() as IFieldSymbol)?.ConstantValue as string;

    /// <summary>One for each type, with the place where the machine meets it.</summary>
    public IEnumerable<(ISymbol Member, string Path, Location Location)> Of(MachineShape machine, List<TypePart> parts, CancellationToken cancellation)
    {
        // An editor may not have generated anew since the last edit, so what the user has written is never compared.
        (ISymbol Member, string Path, Location Location)[] added =
        [
            .. machine.State.Where(member => IsGenerated(member.Field)).Select(member => (member.Field.AssociatedSymbol ?? member.Field, member.Name, MachineLocation.Of(machine))),
            .. from part in parts from member in part.Shape.Object?.Members ?? [] where IsGenerated(member.Symbol) select (member.Symbol, $"{part.Path}.{member.Name}", part.Location),
        ];
        if (added.Length == 0 || machine.Problem != MachineProblem.None || MachineParser.Parse(machine, compilation, cancellation) is not { } model || GeneratedFor(model, compilation) is not { } text)
        {
            return [];
        }

        ContractSheet? written = new ContractSet(text).Find(machine.WireName);
        HashSet<string> lost = [.. ContractLines.Of(model).Lines.Where(line => line.IsMember && written?.Find(line.Kind, line.Name) is null).Select(line => line.Member.Name)];
        return added.Where(one => lost.Contains(one.Member.Name)).GroupBy(one => one.Member.ContainingType.OriginalDefinition, SymbolEqualityComparer.Default).Select(ofType => ofType.First());
    }

    private bool IsGenerated(ISymbol member) => member.IsOf(compilation) && _generated.Value is { } root && member.Locations[0].SourceTree?.FilePath.StartsWith(root, StringComparison.Ordinal) == true;
}
