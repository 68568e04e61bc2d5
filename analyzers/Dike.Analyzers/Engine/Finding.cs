using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Libraries;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>One link of the way from a handler to a fault.</summary>
/// <param name="Member">What is stepped into or used.</param>
/// <param name="Site">Where; null in another assembly.</param>
/// <param name="Text">How the message names it if not by the member. With neither the step only has a place.</param>
internal sealed record Step(ISymbol? Member, SyntaxNode? Site, string? Text = null);

/// <summary>A fault with the way to it: in a summary from that body, after a search from the handler.</summary>
internal sealed record Finding(Fault Fault, Verdict Verdict, string Advice, ImmutableArray<Step> Steps)
{
    public Finding(CatalogueRow row, Step step)
        : this(row.Fault, row.Verdict, row.Advice, [step])
    {
    }

    /// <summary>Whether it is in what the body returns: a fault in a handler, while a helper's callers are judged by what they do with it.</summary>
    public bool IsInResult { get; init; }

    /// <summary>What it depends on that the project in which it stands may not know; null if nothing.</summary>
    public Premise? Premise { get; init; }

    /// <summary>The first place on the way.</summary>
    public SyntaxNode? Site => Steps.FirstOrDefault(step => step.Site is not null)?.Site;

    public IEnumerable<Location> PlacesIn(Compilation project) => Steps.Select(step => step.Site).OfType<SyntaxNode>().Where(site => project.ContainsSyntaxTree(site.SyntaxTree)).Select(site => site.GetLocation());

    /// <summary>The same in code that may run in the culture of its host.</summary>
    public Finding InHostCulture(string why) =>
        Verdict == Verdict.HostCulture ? this with { Verdict = Verdict.Error, Advice = $"{why}, so {Advice}" } : this;

    public Finding AtMost(Verdict verdict) => Verdict < verdict ? this with { Verdict = verdict } : this;
}
