using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>One body that an edge leads to.</summary>
/// <param name="Edge">The edge.</param>
/// <param name="Target">The body.</param>
/// <param name="IsDoubtful">Whether it is one of several implementations of a public type, of which the handler may never get an object, or the edge is doubtful itself.</param>
internal sealed record Link(CallEdge Edge, Callee Target, bool IsDoubtful)
{
    /// <summary>Whether an attribute or a row has judged the call or this body, so that it is followed only for what it does to the state.</summary>
    public bool IsJudged { get; init; } = Edge.IsJudged;

    /// <summary>All bodies that a virtual call can run, this one among them.</summary>
    public IMethodSymbol[] Rivals { get; init; } = [];
}

/// <summary>A summary with the types of one <see cref="Callee"/> put in, and its virtual calls resolved. In the order of the source, so a fault that is reached twice is reported where it is reached first.</summary>
internal sealed class CallNode
{
    public CallNode(DeterminismEngine engine, Callee callee, MemberSummary summary)
    {
        Summary = summary = callee.Self is { } self && engine.Reads(self) ? summary.OwnBody ?? summary : summary;
        MemberSummary? implied = summary.TypeUses.Count == 0 ? null : TypeBehaviour.Of(summary.TypeUses, engine, callee);
        OpenUses = implied?.TypeUses ?? summary.TypeUses;
        List<Finding> findings = [.. summary.Findings, .. implied?.Findings ?? []];
        List<CallEdge> edges = implied?.Edges.Count > 0 ? [.. summary.Edges, .. implied.Edges] : summary.Edges;
        foreach (CallEdge edge in edges.Count < 2 ? edges.AsEnumerable() : edges.OrderBy(edge => edge.Site?.SpanStart))
        {
            findings.AddRange(OfChosenType(engine, callee, edge));
            int before = Links.Count;
            foreach (Link link in engine.Implementations.Resolve(edge, callee).Where(link => !edge.IsLeftToHeirs || HeirCalls.CanRun(link, callee, engine.Types)))
            {
                CatalogueRow? row = edge.IsJudged || edge.IsReply || link.Target.Member.IsNestedFunction() ? null : engine.Catalogue.Find(link.Target.Member);
                Links.Add(row is null ? link : link with { IsJudged = true });
                if (row is { Verdict: not Verdict.Allowed })
                {
                    findings.Add(new Finding(row, new Step(link.Target.Member, edge.Site)).AtMost(link.IsDoubtful ? Verdict.Warning : Verdict.Error));
                }
            }

            if (Links.Count == before && !edge.IsReply && !edge.IsJudged && !edge.Target.IsOfFramework() && !IsLeftToMachines(engine, callee, edge))
            {
                findings.Add(new Finding(Fault.Unknown, Verdict.Info, LibraryShelf.Unimplemented, [new Step(edge.Target, edge.Site)]));
            }
        }

        // Neither the culture of a log line nor an exception's details in it change the state.
        findings.RemoveAll(one => one.Fault is Fault.Culture or Fault.Exception && summary.LogCalls.Exists(call => call.Contains(one.Site)));
        Statics = StaticsOf(summary);
        Findings = findings.Count == 0 ? [] : Sifted(findings);
    }

    public MemberSummary Summary { get; }

    public ImmutableArray<Finding> Findings { get; }

    public List<Link> Links { get; } = [];

    /// <summary>The static members whose objects it touches or hands on.</summary>
    public ISymbol[] Statics { get; }

    /// <summary>The uses of type parameters that no caller has chosen.</summary>
    public List<TypeUse> OpenUses { get; }

    /// <summary>What an abstract machine leaves to its heirs is checked in those.</summary>
    private static bool IsLeftToMachines(DeterminismEngine engine, Callee callee, CallEdge edge) => edge.IsLeftToHeirs
        || ((edge.IsOnThis || (edge.Receiver is ITypeParameterSymbol { DeclaringType: not null } open && callee.Resolve(open) is ITypeParameterSymbol)) && engine.Types.IsPartOfMachine(callee.Self as INamedTypeSymbol ?? callee.Member.ContainingType));

    /// <summary>How a text is written does not matter to whoever must move the output of it anyway.</summary>
    private static ImmutableArray<Finding> Sifted(List<Finding> findings)
    {
        List<Finding> outputs = findings.FindAll(one => one.Fault is Fault.IO or Fault.Log);
        return [.. findings.Where(one => one.Fault != Fault.Culture || !outputs.Any(output => output.Site?.Contains(one.Site) == true)).OrderBy(one => one.Site?.SpanStart)];
    }

    /// <summary><c>T.Parse</c> is <c>double.Parse</c> for the caller that says so, and has its row.</summary>
    private static List<Finding> OfChosenType(DeterminismEngine engine, Callee callee, CallEdge edge)
    {
        if (edge is not { Receiver: ITypeParameterSymbol open, Target: IMethodSymbol asked, Call: { } call, IsJudged: false }
            || callee.Resolve(open) is not INamedTypeSymbol chosen || !chosen.IsOfFramework() || Implementations.Running(asked, chosen) is not { } running)
        {
            return [];
        }

        var body = new BodyCollector(engine, callee.Member);
        body.Judge(running, call);
        return body.Summary.Findings;
    }

    private static ISymbol[] StaticsOf(MemberSummary summary)
    {
        var found = new List<ISymbol>();
        summary.Effects.ForEach(effect => Add(effect.Target.Root));
        foreach (CallEdge edge in summary.Edges)
        {
            Add(edge.Target is IMethodSymbol ? null : edge.Target);
            foreach ((_, Alias passed) in edge.Passed)
            {
                Add(passed.Root);
            }
        }

        return [.. found];

        void Add(ISymbol? root)
        {
            if (root is { IsStatic: true } && !found.Exists(root.IsSame))
            {
                found.Add(root);
            }
        }
    }
}
