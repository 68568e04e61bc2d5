using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>
/// Finds a cycle of calls whose depth the data decides. A stack overflow cannot be caught: it ends each replica that applies the command, and again at replay.
/// Depth first with an explicit stack; a call that halves its argument or counts up to a limit is not part of any cycle, and one with constants is not entered.
/// </summary>
internal static class Recursion
{
    public static IEnumerable<Finding> Find(Exploration reached, StateTypes states)
    {
        Dictionary<Callee, CallNode> unseen = reached.Visits.Where(pair => !pair.Visit.IsInStaticInitializer).GroupBy(pair => pair.Visit.Callee).ToDictionary(same => same.Key, same => same.First().Node);
        var open = new HashSet<ISymbol>(SymbolEqualityComparer.Default) { reached.Visits[0].Visit.Callee.Member };
        var stack = new Stack<(Visit Visit, CallNode Node, int Next)>([(reached.Visits[0].Visit, reached.Visits[0].Node, 0)]);
        while (stack.Count > 0)
        {
            (Visit visit, CallNode node, int next) = stack.Pop();
            if (next == node.Links.Count)
            {
                open.Remove(visit.Callee.Member);
                continue;
            }

            stack.Push((visit, node, next + 1));
            Link link = node.Links[next];

            if (link.Edge is not { Call: not null, IsReply: false })
            {
                continue;
            }

            if (open.Contains(link.Target.Member) && !IsBounded(visit.Along(link), states))
            {
                return [visit.Along(link).Lead(new Finding(Fault.Unbounded, Verdict.Info, "count the depth against a constant, or loop over a Stack<T>", []))];
            }

            if (unseen.TryGetValue(link.Target, out CallNode? target) && open.Add(link.Target.Member))
            {
                unseen.Remove(link.Target);
                stack.Push((visit.Along(link), target, 0));
            }
        }

        return [];
    }

    private static bool IsBounded(Visit again, StateTypes states)
    {
        var links = new List<Link>();
        Visit first = again;
        do
        {
            links.Add(first.Link!);
            first = first.From!;
        }
        while (!first.Callee.Member.IsSame(again.Callee.Member));

        IOperation[] cycle = [.. links.Select(link => link.Edge.Call!)];
        bool startsWithConstant = first.Link?.Edge.Call.Arguments().Any(argument => argument.Value.ConstantValue.Value is int and > 0) == true;
        return IsOfWrappers(links, states) || cycle.SelectMany(call => call.Arguments()).Select(argument => argument.Value.Unconverted()).OfType<IBinaryOperation>().Any(change => change.OperatorKind switch
        {
            BinaryOperatorKind.Add => cycle.Any(call => call.Root().Descendants().Any(test => IsLimit(test, change.LeftOperand.Symbol()?.Name))),
            BinaryOperatorKind.Subtract => startsWithConstant,
            var kind => kind is BinaryOperatorKind.Divide or BinaryOperatorKind.Remainder or BinaryOperatorKind.RightShift,
        });
    }

    /// <summary>An object that asks those which it was built of, by the interface that it has itself, goes as deep as the code has nested them. Those of the state or an argument, as deep as the data.</summary>
    private static bool IsOfWrappers(List<Link> cycle, StateTypes states)
    {
        Link[] onOthers = [.. cycle.Where(link => link.Edge.Dispatch == Dispatch.Virtual && !link.Edge.Call.Receiver().IsThis())];
        return onOthers.Length > 0
            && !onOthers.Any(link => states.IsData(link.Target.Member.ContainingType))
            && (cycle.Any(link => link.Edge.Passed.Any(passed => passed.Value is { Root: null, Hops.IsEmpty: false }))
                || !onOthers.All(link => link.Edge.Passed.Any(passed => passed is { Ordinal: Alias.Receiver, Value.Root: IParameterSymbol })));
    }

    private static bool IsLimit(IOperation test, string? counter) =>
        test is IBinaryOperation { Type.SpecialType: SpecialType.System_Boolean, LeftOperand: IParameterReferenceOperation left, RightOperand.ConstantValue.Value: int and > 0 } && left.Parameter.Name == counter;
}
