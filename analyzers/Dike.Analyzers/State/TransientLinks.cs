using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Finds the ties that the constructor makes between a transient member and the state, and that a restore cuts: it runs the constructor first, then fills in the state, and calls <c>OnRestored</c> last.</summary>
internal static class TransientLinks
{
    public static string? FaultOf(ISymbol member, ILookup<ISymbol?, IOperation> constructor, ILookup<ISymbol?, IOperation> restore, MemberUses uses)
    {
        if (restore.Contains(member))
        {
            return restore[member].Any(use => use.Assignment() is not null || Mutability.CanChange(use.Type)) && constructor[member].Select(RankedBy).FirstOrDefault(found => found is not null) is { } ranking
                ? $"'{ranking.Name}' is sorted by it, and a restore fills that before OnRestored rebuilds it; remove [Transient], or sort by the state"
                : null;
        }

        return constructor[member].Where(use => use.Function() is not IAnonymousFunctionOperation).Select(use => use.Assignment()).OfType<ISimpleAssignmentOperation>()
            .SelectMany(made => uses.AliasesOf(made.Value)).FirstOrDefault(IsReplaced) is { } held
            ? $"the constructor gives it '{held.Hops[0].Member!.Name}', which a restore or an undo replaces by another object; make it again in OnRestored"
            : null;
    }

    private static ISymbol? RankedBy(IOperation use) => use.IsOverwritten() ? null : use.Ancestors().OfType<IArgumentOperation>().Where(argument => argument.Parameter?.Type.Name == "IComparer")
        .SelectMany(comparer => comparer.Ancestors()).OfType<ISimpleAssignmentOperation>().Select(made => made.Target).Where(target => target.Receiver().IsThis() && target.Type!.Name.Contains("Sorted"))
        .Select(target => target.Symbol()).FirstOrDefault(sorted => sorted?.IsTransient() == false);

    /// <summary>The collections of .NET that can be refilled are.</summary>
    private static bool IsReplaced(Alias alias) => alias is { Root: null, Hops.Length: > 0, CanChange: true } && alias.Hops[0] is { Member: { } member, Type: var type } && !member.IsTransient()
        && !(type is { TypeKind: TypeKind.Class, ContainingNamespace.Name: "Generic" } && type.IsOfFramework());
}
