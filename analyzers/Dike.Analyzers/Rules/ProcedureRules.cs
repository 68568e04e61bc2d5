using System.Runtime.CompilerServices;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Rules;

/// <summary>Runs the rules about what procedures call. A file that names none of their types has no such code, and is not bound.</summary>
internal static class ProcedureRules
{
    // An edit keeps the other files' trees, so only its own text is searched again.
    private static readonly ConditionalWeakTable<SyntaxTree, StrongBox<bool>> Mentions = new();

    public static void Register(CompilationStartAnalysisContext start)
    {
        if (start.Compilation.GetTypeByMetadataName(KnownNames.ProcedureContext) is not null && start.Compilation.SyntaxTrees.Any(MayHaveSome))
        {
            start.RegisterSemanticModelAction(file => Check(file.SemanticModel, file.CancellationToken).ToList().ForEach(file.ReportDiagnostic));

            // Commands reach other files in delegates, so this search is of the whole project.
            var lazy = new Lazy<ILookup<SyntaxTree, SyntaxNode>>(() => LazyProcedureCommands.FindAll(start.Compilation, MayHaveSome));
            start.RegisterSemanticModelAction(file => lazy.Value[file.SemanticModel.SyntaxTree]
                .Select(DIKE0078_LazyTransactionCommands.InProcedure).ToList().ForEach(file.ReportDiagnostic));
        }
    }

    private static bool MayHaveSome(SyntaxTree file) => Mentions.GetValue(file, static one => new(one.ToString().Contains("Procedure"))).Value;

    private static IEnumerable<Diagnostic> Check(SemanticModel model, CancellationToken cancellation) => MayHaveSome(model.SyntaxTree)
        ? DIKE0140_ProcedureCallInvalid.Check(model, cancellation)
            .Concat(DIKE0165_ValidationBypassed.Check(model, cancellation))
            .Concat(DIKE0141_ProcedureContextEscapes.Check(model, cancellation))
            .Concat(DIKE0143_RejectionCaught.Check(model, cancellation))
            .Concat(DIKE0144_LookUpCutShort.Check(model, cancellation))
        : [];
}
