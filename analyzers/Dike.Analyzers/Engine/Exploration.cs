using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>
/// All handler code that one root reaches. A worklist, breadth first: each body is visited once whatever cycles the calls form, and each finding comes with a shortest path.
/// Doubtful ways wait until the certain ones are done, so that they do not soften what is certain.
/// </summary>
internal sealed class Exploration
{
    /// <param name="engine">The engine.</param>
    /// <param name="root">Where to start.</param>
    /// <param name="options">The limits, and what is taken on trust.</param>
    /// <param name="follows">Whether a link is taken.</param>
    public Exploration(DeterminismEngine engine, Callee root, CheckOptions options, Func<Link, bool> follows)
    {
        HashSet<(Callee, bool, IOperation?)> seen = [];
        (Queue<Visit> certain, Queue<Visit> doubtful) = (new([new Visit(root)]), new());
        while (certain.Count + doubtful.Count > 0)
        {
            Visit visit = (certain.Count > 0 ? certain : doubtful).Dequeue();
            IObjectOrCollectionInitializerOperation? given = (visit.Link?.Edge.Call as IObjectCreationOperation)?.Initializer;
            Link[] replaced = given is null ? [] : [.. engine.NodeOf(visit.Callee).Links.Where(link => ConstructorSteps.IsReplaced(link.Target.Member, given, engine))];
            if (!seen.Add((visit.Callee, visit.IsInStaticInitializer, replaced.Length > 0 ? given : null)))
            {
                continue;
            }

            if (Visits.Count == options.MaxMethods || visit.Depth > options.MaxDepth)
            {
                Cut = options.LimitAt(visit.Depth);
                continue;
            }

            CallNode node = engine.NodeOf(visit.Callee);
            Visits.Add((visit, node));
            foreach (Link link in node.Links)
            {
                if (!link.Edge.IsReply && follows(link) && Array.IndexOf(replaced, link) < 0)
                {
                    (visit.IsDoubtful || link.IsDoubtful ? doubtful : certain).Enqueue(visit.Along(link));
                }
            }
        }
    }

    /// <summary>The root first.</summary>
    public List<(Visit Visit, CallNode Node)> Visits { get; } = [];

    /// <summary>The limit at which the search ended before it had seen everything.</summary>
    public (string Option, int Limit)? Cut { get; }

    public IEnumerable<Finding> Findings =>
        from pair in Visits
        where !pair.Node.Findings.IsEmpty
        from finding in pair.Node.Findings
        where !finding.IsInResult || pair.Visit.From is null
        select pair.Visit.Lead(finding);
}
