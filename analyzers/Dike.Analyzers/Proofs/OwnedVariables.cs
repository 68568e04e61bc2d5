using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Proofs;

/// <summary>
/// Which locals and parameters own their value, at the place to which a walk through a body in the order of its source has come. Ownership is lost for good where it is handed on; where it
/// is won by an assignment, it lasts only to the end of what may be left early or passed over.
/// </summary>
internal sealed class OwnedVariables(ISymbol member, BodyLocator bodies)
{
    private readonly List<ISymbol> _changed = [];
    private Dictionary<ISymbol, Claim> _owned = new(SymbolEqualityComparer.Default);

    /// <summary>How many times so far a variable was assigned or taken.</summary>
    public int Changes => _changed.Count;

    /// <summary>A variable comes into being with a value. The compiler sees to it that nothing reads it where that was passed over.</summary>
    public void Declare(ISymbol variable, Claim? claim)
    {
        _owned.Remove(variable);
        if (claim is { } held)
        {
            _owned.Add(variable, held);
        }
    }

    public void Assign(ISymbol variable, Claim? claim)
    {
        Declare(variable, claim);
        _changed.Add(variable);
    }

    /// <summary>The value of a variable is handed on.</summary>
    public Claim? Take(IOperation reference)
    {
        ISymbol variable = reference.Symbol()!;
        Claim? claim = _owned.TryGetValue(variable, out Claim held) && IsOfItsFunction(variable, reference) && bodies.UsesOf(variable, reference).All(use => IsInSight(use, reference)) ? held : null;
        Assign(variable, null);
        return claim;
    }

    /// <summary>Walks what may be passed over, or left in its middle.</summary>
    public Claim? Maybe(Func<Claim?> walk)
    {
        int before = Changes;
        Claim? claim = walk();
        LoseSince(before);
        return claim;
    }

    /// <summary>What was walked since there were so many <see cref="Changes"/> may be passed over, or left in its middle.</summary>
    public void LoseSince(int changes)
    {
        for (int index = changes; index < _changed.Count; index++)
        {
            _owned.Remove(_changed[index]);
        }
    }

    /// <summary>Walks what may run many times: only what it declares or assigns itself is owned there.</summary>
    public void Repeated(Action walk) => Maybe(() =>
    {
        Dictionary<ISymbol, Claim> outer = _owned;
        _owned = new(SymbolEqualityComparer.Default);
        walk();
        _owned = outer;
        return null;
    });

    /// <summary>Walks two branches of which one runs. A jump out of one leads to the end of a loop, a switch or a try, where all that was changed is lost anyway.</summary>
    public Claim? Either(IOperation first, IOperation? second, Func<IOperation, Claim?> walk)
    {
        Dictionary<ISymbol, Claim> before = new(_owned, SymbolEqualityComparer.Default);
        Claim? claim = walk(first);
        (Dictionary<ISymbol, Claim> afterFirst, _owned) = (_owned, before);
        claim &= second is null ? Claim.Outright : walk(second);
        if (!Jumps(first))
        {
            _owned = Jumps(second) ? afterFirst
                : afterFirst.Where(pair => _owned.ContainsKey(pair.Key)).ToDictionary(pair => pair.Key, pair => pair.Value & _owned[pair.Key], SymbolEqualityComparer.Default);
        }

        return claim;
    }

    private static bool Jumps(IOperation? branch) => (branch is IBlockOperation block ? block.Operations.LastOrDefault() : branch) is { Kind: OperationKind.Return or OperationKind.Throw or OperationKind.Branch };

    /// <summary>Any other is shared with whatever the function calls, itself among that.</summary>
    private bool IsOfItsFunction(ISymbol variable, IOperation reference) => variable is not IParameterSymbol { RefKind: not RefKind.None } && reference.Function() switch
    {
        IAnonymousFunctionOperation lambda => lambda.Symbol.IsSame(variable.ContainingSymbol),
        ILocalFunctionOperation local => local.Symbol.IsSame(variable.ContainingSymbol),
        _ => variable is ILocalSymbol || member.IsSame(variable.ContainingSymbol),
    };

    /// <summary>A lambda or a reference can change a variable at any time.</summary>
    private static bool IsInSight(IOperation use, IOperation taken) =>
        use.Syntax.Ancestors().TakeWhile(outer => outer is ExpressionSyntax).All(outer => outer is not RefExpressionSyntax)
        && use.Parent is not IArgumentOperation { Parameter.RefKind: RefKind.Ref }
        && (use.Function() == taken.Function() || (use.Assignment() is null && use.Parent is not IForEachLoopOperation));
}
