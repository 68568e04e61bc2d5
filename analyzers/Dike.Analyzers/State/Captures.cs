using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>What a reply delegate takes along. It runs later and on another thread, while commands go on.</summary>
internal static class Captures
{
    /// <summary>A reply delegate that is made of a method.</summary>
    public static void Add(IMethodReferenceOperation group, BodyCollector body)
    {
        if (group.Method.IsNestedFunction() && group.Root().Descendants().FirstOrDefault(one => (one as ILocalFunctionOperation)?.Symbol.IsSame(group.Method.OriginalDefinition) == true) is { } function)
        {
            Add(function, group, body);
        }
        else if (group.Instance is { } instance && !instance.IsThis())
        {
            AddEscape(instance, body);
        }
    }

    /// <param name="function">A lambda or local function.</param>
    /// <param name="creation">Where it becomes a delegate.</param>
    /// <param name="body">The body around it.</param>
    public static void Add(IOperation function, IOperation creation, BodyCollector body)
    {
        foreach (IGrouping<ISymbol?, IOperation> captured in function.Descendants().Where(use => IsCaptured(use, function)).GroupBy(use => use.Symbol(), SymbolEqualityComparer.Default))
        {
            IEnumerable<IOperation?> changes = body.Aliases.Variables.UsesOf(captured.Key!, function).Where(use => !function.Contains(use) && !body.Engine.Types.IsInReply(use))
                .Select(use => use.Parent is IArgumentOperation { Parameter.RefKind: RefKind.Ref } ? use.Parent : use.Assignment());
            if (changes.FirstOrDefault(change => change is not null && ControlOrder.MayFollow(creation, change, captured.Key)) is { } later)
            {
                // A single delegate may be meant to see the last value. Those that a loop makes would all see the same.
                bool isShared = creation.Ancestors().Any(outer => outer is ILoopOperation && outer.Contains(later));
                Verdict verdict = isShared ? Verdict.Error : Verdict.Warning;
                body.Summary.Findings.Add(new Finding(
                    Fault.ChangedCapture, verdict, "copy it into a local that stays as it is",
                    [new Step(captured.Key, captured.First().Syntax), new Step(null, later.Syntax)]));
            }

            IOperation[] uses = [.. captured.Where(use => !Mutability.IsPlain(use.Type) && !Mutability.IsOnlyAskedWhatStays(use))];
            IOperation? deep = Array.Find(uses, use => !AsksOfItemsWhatStays(use, body.Aliases));
            if ((deep ?? uses.FirstOrDefault()) is { } first)
            {
                AddEscape(first, body, areItemsAsked: deep is not null);
            }
            else
            {
                captured.Select(MemberAsked).Where(MayShowState).GroupBy(part => part.Symbol(), SymbolEqualityComparer.Default).ToList().ForEach(same => AddEscape(same.First(), body));
            }
        }
    }

    /// <summary>The values from outside through which a function can see changes.</summary>
    public static IEnumerable<IOperation> UsesIn(IOperation function, IEnumerable<ISymbol>? parameters = null) => function.Descendants().Where(use => use.IsThis()
        ? use.Parent is not IMemberReferenceOperation { Member: var member } || !member.IsStored() || Mutability.SeesChanges(use.Parent)
        : (IsCaptured(use, function) || parameters?.Any(one => one.IsSame(use.Symbol())) == true) && !Mutability.IsOnlyAskedWhatStays(use));

    /// <summary>Whether only the number of its items is read, or members of them that are set for good. That is harmless of a list that is not the state's own.</summary>
    private static bool AsksOfItemsWhatStays(IOperation list, AliasFinder aliases)
    {
        return list.User() switch
        {
            IPropertyReferenceOperation { Property: { Name: "Count" } size } => size.IsOfFramework(),
            IPropertyReferenceOperation { Property.IsIndexer: true } or IArrayElementReferenceOperation => Mutability.IsOnlyAskedWhatStays(list.User()!),
            IForEachLoopOperation { LoopControlVariable: IVariableDeclaratorOperation item } => Stays(item.Symbol),
            IInvocationOperation { TargetMethod: { Name: "Select" or "Any" or "All" or "Count" or "Sum" } query } call => query.IsOfFramework()
                && call.Arguments.Skip(1).All(argument => argument.Value is IDelegateCreationOperation { Target: IAnonymousFunctionOperation lambda } && lambda.Symbol.Parameters.All(Stays)),
            _ => false,
        };

        bool Stays(ISymbol item) => aliases.Variables.UsesOf(item, list).All(use => use is IVariableDeclaratorOperation || Mutability.IsOnlyAskedWhatStays(use));
    }

    /// <summary>The last of a chain of stored members.</summary>
    private static IOperation MemberAsked(IOperation use) => use.User() switch
    {
        IMemberReferenceOperation part when part.Member.IsStored() && !Mutability.IsPlain(part.Type) => MemberAsked(part),
        IConditionalAccessOperation { WhenNotNull: IMemberReferenceOperation { Instance: IConditionalAccessInstanceOperation receiver } } access when access.Operation == use => MemberAsked(receiver),
        _ => use,
    };

    /// <summary>A member that is set for good and cannot be changed by its type may still have been given a list of the state.</summary>
    private static bool MayShowState(IOperation part) => part is IMemberReferenceOperation && Mutability.MayBeView(part.Type) && !part.IsTestedForNull();

    private static bool IsCaptured(IOperation use, IOperation function) => use.Kind is OperationKind.LocalReference or OperationKind.ParameterReference && !function.Declares(use.Symbol()!);

    private static void AddEscape(IOperation use, BodyCollector body, bool areItemsAsked = true) => body.Summary.Effects.AddRange(
        from alias in body.Aliases.Of(use)
        where (areItemsAsked || alias.IsView || alias.Holders.LastOrDefault() is not { Member: null }) && !Removals.IsTakenOut(alias, use, body.Engine)
        select new Effect(EffectKind.Capture, alias, new Step(use.Symbol(), use.Syntax), use));
}
