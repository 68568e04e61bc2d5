using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Finds second references to the mutable entries of one state collection, where no check after a command would see them.</summary>
/// <param name="collection">The member of the machine.</param>
/// <param name="copied">The mutable types in its entries.</param>
/// <param name="stored">What the machine's methods store.</param>
internal sealed class EntryReferences(ISymbol collection, ITypeSymbol[] copied, StoredReferences stored)
{
    /// <summary>The other members that share an object with an entry after these methods.</summary>
    public IEnumerable<ISymbol> HoldersAfter(IEnumerable<ISymbol> methods) =>
        from link in methods.SelectMany(method => stored.In(method))
        where link is { Place: { Root: null, Hops.Length: > 0 }, Value: { Root: null, Hops.Length: > 0 } }
        where IsInside(link.Place) != IsInside(link.Value) && IsCopied(link.Value.Hops.Last().Type)
        let other = IsInside(link.Place) ? link.Value : link.Place
        let holder = other.Hops.Select(hop => hop.Member).FirstOrDefault(member => member?.IsTransient() == true)
            ?? (link.Value.IsView ? null : other.Hops[0].Member)
        where holder is not null && !(IsInside(link.Place) && link.Value.IsView)
        select holder;

    /// <summary>Whether a constructor or initializer makes several entries of one new object.</summary>
    public bool IsRepeatedBy(ISymbol code, DeterminismEngine engine)
    {
        Variables variables = new AliasFinder(engine, code).Variables;
        return engine.BodyOf(code).SelectMany(body => body.Descendants()).Any(step => step switch
        {
            IInvocationOperation { TargetMethod: { Name: "Repeat", ContainingType.Name: "Enumerable" } } call =>
                call.Arguments[0].Value.Unconverted() is IObjectCreationOperation { Type: { } type } && IsCopied(type)
                && (code.IsSame(collection) || variables.KeptBy(call).Any(IsInside)),
            ILocalReferenceOperation use => IsCopied(use.Local.Type) && IsKept(use)
                && variables.OnlyValueOf(use) is IObjectCreationOperation or ICollectionExpressionOperation
                && variables.UsesOf(use.Local, use).Any(next => IsKept(next) && ControlOrder.MayFollow(use, next, use.Local)),
            _ => false,
        });

        bool IsKept(IOperation use) => use.User()?.Parent is IObjectOrCollectionInitializerOperation { Parent: { } owner }
            ? IsKept(owner)
            : variables.KeptBy(use).Any(alias => alias.IsItself && IsInside(alias));
    }

    private bool IsInside(Alias alias) => alias.Hops.FirstOrDefault()?.Member?.OriginalDefinition.IsSame(collection.OriginalDefinition) == true;

    /// <summary>An interface of .NET may be a live view, such as <c>Keys</c>, so only its exact type counts.</summary>
    private bool IsCopied(ITypeSymbol type) => type.SpecialType == SpecialType.System_Object || copied.Any(
        entry => entry.IsSame(type) || (!type.IsOfFramework() && Implementations.IsBelow(entry, type)));
}
