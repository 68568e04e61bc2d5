using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0104_RaceLoserGoesOn
{
    public const string Id = "DIKE0104";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Loser of a race goes on",
        "'{0}' goes on if it loses this race; limit its time with flow.Within(time, () => ...), or call Cancel() on its task",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "WorkflowTask.WhenAny stops no loser. An effect keeps retrying, and a helper starts further steps.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>Checks a call of a method named WhenAny.</summary>
    public static Diagnostic? Check(IInvocationOperation race)
    {
        if (!WorkflowShape.IsTask(race.TargetMethod.ContainingType) || race.Arguments.Length != 1
            || race.Arguments[0].Value.Unconverted() is ICollectionExpressionOperation { Elements: { Length: 1 } only }
                && only[0] is not ISpreadOperation)
        {
            return null;
        }

        var losers = new RaceLosers(race);
        RacingWork? loser = RacingWork.In(race.Arguments[0].Value)
            .Where(work => !work.Holders.Any(losers.Ends)).OrderBy(work => work.IsGuess).FirstOrDefault();
        if (loser is null)
        {
            return null;
        }

        DiagnosticSeverity severity = loser.IsGuess ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error;
        return Diagnostic.Create(Descriptor, race.Syntax.GetLocation(), severity, null, null, loser.Name);
    }
}
