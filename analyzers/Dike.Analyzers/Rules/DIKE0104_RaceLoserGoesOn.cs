using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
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
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "WorkflowTask.WhenAny stops no loser. An effect keeps retrying, and a helper starts further steps.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>Checks a call of a method named WhenAny.</summary>
    public static Diagnostic? Check(IInvocationOperation call)
    {
        if (!WorkflowShape.IsTask(call.TargetMethod.ContainingType) || call.Syntax is not InvocationExpressionSyntax race)
        {
            return null;
        }

        ExpressionSyntax[] tasks = [.. race.ArgumentList.Arguments.SelectMany(argument => TasksOf(argument.Expression))];
        SyntaxNode member = race.FirstAncestorOrSelf<MemberDeclarationSyntax>()!;
        ExpressionSyntax? loser =
            tasks.FirstOrDefault(task => IsWork(task, call.SemanticModel!) && !IsStopped(task, member) && !IsJoined(task, race));
        return tasks.Length < 2 || loser is null ? null : Diagnostic.Create(Descriptor, race.GetLocation(), loser.ToString());
    }

    private static IEnumerable<ExpressionSyntax> TasksOf(ExpressionSyntax argument) => argument is CollectionExpressionSyntax list
        ? list.Elements.OfType<ExpressionElementSyntax>().Select(element => element.Expression)
        : [argument];

    /// <summary>A delay or a wait for a signal does nothing while nothing awaits it.</summary>
    private static bool IsWork(ExpressionSyntax task, SemanticModel model)
    {
        if (model.GetSymbolInfo(task).Symbol is ILocalSymbol local
            && local.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is VariableDeclaratorSyntax { Initializer.Value: { } value })
        {
            task = value;
        }

        return task is InvocationExpressionSyntax && model.GetSymbolInfo(task).Symbol is IMethodSymbol method
            && !WorkflowShape.IsContext(method.ContainingType) && method.Name != "Within";
    }

    /// <summary>Any call of Cancel counts, because a loop may cancel the losers under another name.</summary>
    private static bool IsStopped(ExpressionSyntax task, SyntaxNode member) => task is not InvocationExpressionSyntax
        && member.DescendantNodes().OfType<InvocationExpressionSyntax>().Any(call => call.Expression.GetLastToken().ValueText == "Cancel");

    /// <summary>Whether the statements after the race await the task, whichever has won.</summary>
    private static bool IsJoined(ExpressionSyntax task, SyntaxNode race)
    {
        if (task is not IdentifierNameSyntax name)
        {
            return false;
        }

        foreach (StatementSyntax statement in race.Ancestors().OfType<BlockSyntax>().SelectMany(block => block.Statements))
        {
            bool isPlain = statement is ExpressionStatementSyntax or LocalDeclarationStatementSyntax or ReturnStatementSyntax;
            if (isPlain && statement.SpanStart > race.Span.End && statement.DescendantNodes().OfType<AwaitExpressionSyntax>().Any(Awaits))
            {
                return !LeavesBefore(statement, race);
            }
        }

        return false;

        bool Awaits(AwaitExpressionSyntax awaiting) =>
            awaiting.Expression is IdentifierNameSyntax other && other.Identifier.Text == name.Identifier.Text
            && !awaiting.Ancestors().OfType<ConditionalExpressionSyntax>().Any();
    }

    private static bool LeavesBefore(StatementSyntax statement, SyntaxNode race) => statement.Parent!.DescendantNodes().Any(node =>
        node is ReturnStatementSyntax or ThrowStatementSyntax && node.SpanStart > race.SpanStart && node.SpanStart < statement.SpanStart);
}
