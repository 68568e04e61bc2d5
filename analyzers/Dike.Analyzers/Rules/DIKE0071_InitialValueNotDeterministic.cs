using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Contracts;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>Each replica makes the value of an appended member that data lack for itself, and again with each reading. No handler has to name that code.</summary>
internal static class DIKE0071_InitialValueNotDeterministic
{
    public const string Id = "DIKE0071";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Initial value of an appended member is not deterministic",
        "In '{0}' data that lack the appended member {1} get it through {2}, {3}; give it a constant or null, and let the sender set it",
        RuleCategory.Contract,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "What a constructor or initializer gives an appended member stands for it in all data that lack it, and is held to the rules for handlers.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <param name="machine">The machine's wire name.</param>
    /// <param name="member">The member's name in the contract.</param>
    /// <param name="maker">See <see cref="InitialValues.MakerOf"/>.</param>
    /// <param name="engine">The engine.</param>
    /// <param name="options">What is taken on trust.</param>
    public static Diagnostic? Check(string machine, string member, (TypePart Owner, IMethodSymbol Constructor, SyntaxNode[] Unrelated) maker, DeterminismEngine engine, CheckOptions options)
    {
        IMethodSymbol constructor = engine.Projects.Find(maker.Constructor);
        Finding? worst = new Exploration(engine, Callee.Of(constructor), options, Follows).Findings
            .Where(finding => finding is { Fault: <= Fault.Declared and not Fault.Log, Verdict: Verdict.Error or Verdict.Warning } or { Fault: Fault.Unknown }
                && options.Wants(finding) && finding.Steps.All(step => Counts(step.Site)))
            .OrderBy(finding => finding.Verdict).FirstOrDefault();
        return worst is null ? null : Diagnostic.Create(
            Descriptor,
            maker.Owner.Location,
            HandlerRules.SeverityOf(worst.Verdict == Verdict.Error ? Verdict.Error : Verdict.Warning),
            worst.PlacesIn(engine.Compilation),
            properties: null,
            machine,
            member,
            new PathWording(null).PathOf(worst.Steps.Prepend(new Step(maker.Constructor, null))),
            worst.Fault == Fault.Unknown ? "which cannot be checked and is not marked as deterministic" : "so each replica has another");

        // A base class of another project does not know the member, but its helpers may make the value.
        bool Follows(Link link) => !link.IsJudged && !options.Assumes(link.Target.Member) && Counts(link.Edge.Site)
            && (link.Target.Member.IsOf(engine.Compilation) || link.Target.Member.IsStatic
                || !constructor.ContainingType.Levels().Any(level => level.OriginalDefinition.IsSame(link.Target.Member.ContainingType.OriginalDefinition)));

        bool Counts(SyntaxNode? site) => !Array.Exists(maker.Unrelated, code => code.Contains(site));
    }
}
