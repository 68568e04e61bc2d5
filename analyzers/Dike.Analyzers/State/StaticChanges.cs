using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.State;

/// <summary>Objects that static members hold for good. An initializer may fill them; once anybody else changes one, it is another in each process.</summary>
internal sealed class StaticChanges(DeterminismEngine engine, CheckOptions options, EffectSearch search)
{
    /// <summary>The changes that handler code makes itself, and its uses of what other code of the project changes.</summary>
    public IEnumerable<Finding> In(Exploration reached)
    {
        var said = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        (Visit Visit, CallNode Node)[] visits = [.. reached.Visits.Where(pair => pair.Node.Statics.Length > 0 && !pair.Visit.IsInStaticInitializer)];
        foreach ((Visit visit, CallNode node) in visits)
        {
            foreach (ISymbol shared in node.Statics.Where(IsChecked))
            {
                if (WritesTo(shared, visit, search).FirstOrDefault(one => !one.Visit.IsInReply) is { } write && said.Add(shared))
                {
                    yield return write.As(Fault.Static, Verdict.Error, $"keep what '{shared.Name}' holds in the state, or work on a copy");
                }
            }
        }

        foreach ((Visit visit, CallNode node) in visits)
        {
            foreach (IOperation use in node.Summary.MemberUses.Where(use => node.Statics.Any(use.Symbol().IsSame) && Mutability.SeesChanges(use)))
            {
                ISymbol shared = use.Symbol()!;
                if (IsChecked(shared) && said.Add(shared) && engine.Remember(shared, () => ChangersOf(shared).Take(1).ToArray()).FirstOrDefault() is { } changer)
                {
                    yield return visit.Lead(new Finding(
                        Fault.Static, Verdict.Warning, $"{new PathWording(null).NameOf(changer)} changes it; keep it in the state, or pass it as an argument", [new Step(shared, use.Syntax)]));
                }
            }
        }
    }

    private static IEnumerable<ReachedEffect> WritesTo(ISymbol shared, Visit from, EffectSearch search) =>
        search.Of(from, shared).Where(one => one is { Effect.Kind: EffectKind.Write, Visit.IsJudged: false });

    private bool IsChecked(ISymbol shared) => engine.Catalogue.Find(shared) is null && !options.Assumes(shared);

    /// <summary>Only the bodies in which its name occurs are bound.</summary>
    private IEnumerable<ISymbol> ChangersOf(ISymbol shared)
    {
        ISymbol[] initializing =
        [
            .. shared.ContainingType.GetMembers().Where(member => new CallEdge(member, null).IsStaticInitializer && member is not ITypeSymbol)
                .SelectMany(member => new Exploration(engine, Callee.Of(member), CheckOptions.Defaults, _ => true).Visits).Select(pair => pair.Visit.Callee.Member),
        ];
        return
            from name in engine.Bodies.NamesOf(shared, engine.Cancellation)
            let user = DocumentationIds.Scopes(engine.Bodies.ModelOf(name.SyntaxTree).GetEnclosingSymbol(name.SpanStart, engine.Cancellation)!).OfType<IMethodSymbol>().FirstOrDefault(method => !method.IsNestedFunction())
            where user is not null && !initializing.Any(user.IsSame) && engine.Catalogue.Find(user) is not { Verdict: Verdict.Allowed }
            where WritesTo(shared, new Visit(Callee.Of(user)), new EffectSearch(engine, CheckOptions.Defaults)).Any()
            select user;
    }
}
