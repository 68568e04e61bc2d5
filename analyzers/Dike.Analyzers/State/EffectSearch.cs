using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.State;

/// <summary>
/// Follows one object, the state or a static one, down the call graph: into each callee as the receiver or parameter that it becomes there, and into reply delegates.
/// A worklist over (body, parameter), after Reps, Horwitz and Sagiv, 1995: a helper that changes its argument is a fault only for the caller that gives it the state.
/// </summary>
internal sealed class EffectSearch(DeterminismEngine engine, CheckOptions options)
{
    /// <summary>The limit at which one of the searches so far has left something out.</summary>
    public (string Option, int Limit)? Cut { get; private set; }

    /// <summary>What is done to an object, and to all inside it, in a body and below.</summary>
    /// <param name="start">The body.</param>
    /// <param name="root">A parameter of it or a static member; null for <c>this</c>.</param>
    /// <param name="follows">Whether it is followed from a body along an edge to the parameter of this ordinal; always without that.</param>
    /// <param name="tellsCallsApart">Whether a body is visited for each of its calls, and for each call in the first body that leads there.</param>
    public IEnumerable<ReachedEffect> Of(Visit start, ISymbol? root, Func<Visit, CallEdge, int, bool>? follows = null, bool tellsCallsApart = false)
    {
        HashSet<Entry> seen = [];
        HashSet<Callee> bodies = [];
        var pending = new Queue<Reach>([new(start, root, Alias.Of(root), IsTakenOut: false)]);
        while (pending.Count > 0)
        {
            Reach reach = pending.Dequeue();
            (Visit visit, ISymbol? name, Alias value, bool isTakenOut) = reach;
            IOperation? flagged = DeadBranches.HasFlag(visit.Link?.Edge.Call) ? visit.Link!.Edge.Call : null;
            (IOperation?, IOperation?) calls = tellsCallsApart ? (FirstCallOf(visit), visit.Link?.Edge.Call) : (null, flagged);
            if ((isTakenOut && visit.IsInReply)
                || !seen.Add(new(visit.Callee, calls, name, value.Holders.LastOrDefault(), value.Holders.Length, value.IsView, IsTransient(value),
                    visit.IsInReply, isTakenOut)))
            {
                continue;
            }

            if (visit.Depth > options.MaxDepth || (bodies.Count == options.MaxMethods && !bodies.Contains(visit.Callee)))
            {
                Cut = options.LimitAt(visit.Depth);
                continue;
            }

            bodies.Add(visit.Callee);
            CallNode node = engine.NodeOf(visit.Callee);
            foreach (Effect effect in node.Summary.Effects)
            {
                if (effect.Target.Root.IsSame(name) && value.Then(effect.Target) is { } target && (effect.Kind == EffectKind.Capture ? !isTakenOut : target.IsItself) && !DeadBranches.Contain(effect.Operation, flagged))
                {
                    yield return new ReachedEffect(visit, effect, target, IsTransient(target));
                }
            }

            foreach (Link link in node.Links)
            {
                if (!DeadBranches.Contain(link.Edge.Call, flagged))
                {
                    Pass(reach, link, pending, follows);
                }
            }
        }
    }

    private static IOperation? FirstCallOf(Visit visit) => visit.From is { From: not null } caller ? FirstCallOf(caller) : visit.Link?.Edge.Call;

    private void Pass(Reach reach, Link link, Queue<Reach> pending, Func<Visit, CallEdge, int, bool>? follows)
    {
        if (link.Target.Member.IsNestedFunction())
        {
            pending.Enqueue(reach with { Visit = reach.Visit.Along(link) });
        }

        ImmutableArray<IParameterSymbol> parameters = (link.Target.Member as IMethodSymbol)?.Parameters ?? [];
        foreach ((int ordinal, Alias given) in link.Edge.Passed)
        {
            if (given.Root.IsSame(reach.Root) && ordinal < parameters.Length && follows?.Invoke(reach.Visit, link.Edge, ordinal) != false && reach.Value.Then(given) is { } passed)
            {
                pending.Enqueue(new(reach.Visit.Along(link), ordinal == Alias.Receiver ? null : parameters[ordinal], passed, reach.IsTakenOut || IsTakenOut(given, ordinal, link.Edge.Call)));
            }
        }
    }

    /// <summary>Asked only of calls that can give a reply delegate back: nothing else depends on it.</summary>
    private bool IsTakenOut(Alias given, int ordinal, IOperation? call) => call?.Type is { Name: "Reply" } or { TypeKind: TypeKind.Delegate }
        && CallAliases.ValueOf(call, ordinal) is { } value && Removals.IsEvidentlyTakenOut(given, value.Unconverted(), engine);

    /// <summary>A transient index is not state, but the orders that it leads to are.</summary>
    private bool IsTransient(Alias alias) => alias.Hops.Aggregate(false, (isBehind, hop) => hop.Member?.IsTransient() == true || (isBehind && !engine.States.Contains(hop.Type)));

    /// <summary>All by which two visits of a body can come to different results.</summary>
    private sealed record Entry(Callee Body, (IOperation? First, IOperation? Last) Calls, ISymbol? Root, Hop? Holder, int Holders, bool IsView,
        bool IsTransient, bool IsInReply, bool IsTakenOut);

    /// <summary>A body in which the object is still to be followed.</summary>
    /// <param name="Visit">The body.</param>
    /// <param name="Root">By which it knows the value.</param>
    /// <param name="Value">What that has to do with the object.</param>
    /// <param name="IsTakenOut">Whether a caller has removed the value from the object, so that a reply delegate may have it.</param>
    private sealed record Reach(Visit Visit, ISymbol? Root, Alias Value, bool IsTakenOut);
}
