using Dike.Analyzers.Catalogue;

namespace Dike.Analyzers.Engine;

/// <summary>One body on the way from a handler, linked to the body it was reached from.</summary>
internal sealed class Visit(Callee callee, Visit? from = null, Link? link = null)
{
    public Callee Callee { get; } = callee;

    /// <summary>The body that steps here, or null for the handler itself.</summary>
    public Visit? From { get; } = from;

    public Link? Link { get; } = link;

    public int Depth { get; } = from is null ? 0 : from.Depth + 1;

    public bool IsDoubtful { get; } = from is { IsDoubtful: true } || link is { IsDoubtful: true };

    public bool IsJudged { get; } = from is { IsJudged: true } || link is { IsJudged: true };

    public bool IsInReply { get; } = from is { IsInReply: true } || link is { Edge.IsReply: true };

    public bool IsInStaticInitializer { get; } = from is { IsInStaticInitializer: true } || link is { Edge.IsStaticInitializer: true };

    public Visit Along(Link next) => new(next.Target, this, next);

    /// <summary>A finding of this body as the handler has it.</summary>
    public Finding Lead(Finding finding)
    {
        var steps = new Stack<Step>();
        for (Visit visit = this; visit.From is not null; visit = visit.From)
        {
            steps.Push(new Step(visit.Callee.Member, visit.Link!.Edge.Site));
        }

        if (IsInStaticInitializer)
        {
            finding = finding.InHostCulture("a static initializer runs on whichever thread first uses its class");
        }

        return (IsDoubtful ? finding.AtMost(Verdict.Warning) : finding) with { Steps = [.. steps, .. finding.Steps] };
    }
}
