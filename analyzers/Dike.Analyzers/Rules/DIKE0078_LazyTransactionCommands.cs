using System.Runtime.CompilerServices;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>
/// In a transaction it covers what the client cannot see: a query that is not returned, and under Native AOT one inside an object.
/// For procedures, see <see cref="LazyProcedureCommands"/>.
/// </summary>
internal static class DIKE0078_LazyTransactionCommands
{
    public const string Id = "DIKE0078";

    private const int MostLocals = 3;
    private const string OfTransaction = "does not run before the transaction is sent, so its commands are left out";
    private const string OfProcedure = "runs commands and is not read whole at once, so they may run twice, in part or never";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Commands are in a lazy query",
        "This query {0}; end it with ToList(), or use foreach",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A LINQ query or an iterator runs its commands each time it is enumerated, and only as far as it is.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    // An edit keeps the other files' trees, so only its own text is searched again.
    private static readonly ConditionalWeakTable<SyntaxTree, StrongBox<bool>> Mentions = new();

    public static void Register(CompilationStartAnalysisContext start)
    {
        if (start.Compilation.SyntaxTrees.Any(tree => Mentions.GetValue(tree, static one => new(one.ToString().Contains("TransactAsync"))).Value))
        {
            start.RegisterSemanticModelAction(file => Check(file.SemanticModel, file.CancellationToken).ToList().ForEach(file.ReportDiagnostic));
        }
    }

    public static Diagnostic InProcedure(SyntaxNode query) => Diagnostic.Create(Descriptor, query.GetLocation(), OfProcedure);

    private static IEnumerable<Diagnostic> Check(SemanticModel model, CancellationToken cancellation) =>
        from call in model.SyntaxTree.GetRoot(cancellation).DescendantNodes().OfType<InvocationExpressionSyntax>()
        where call.Expression is MemberAccessExpressionSyntax { Name.Identifier.ValueText: "TransactAsync" }
        from build in model.GetOperation(call, cancellation).Descendants().OfType<IAnonymousFunctionOperation>()
        where build.Symbol.Parameters.Any(parameter => parameter.Type.Is("Dike.DikeResultTransaction") || parameter.Type.Is("Dike.IDikeTransaction"))
        from query in build.Descendants()
        where Views.IsLazyQuery(query) && AddsCommands(query, build) && StaysLazy(query, build, MostLocals)
        select Diagnostic.Create(Descriptor, query.Syntax.GetLocation(), OfTransaction);

    private static bool AddsCommands(IOperation query, IAnonymousFunctionOperation build) => query.Arguments()
        .Where(argument => argument.Value is IDelegateCreationOperation).SelectMany(argument => argument.Descendants())
        .Any(use => use.Symbol().IsSame(build.Symbol.Parameters[0]) || (use is IInvocationOperation && use.Type.Is("Dike.TransactionResult`1")));

    /// <summary>False if any code gets the value that might enumerate it.</summary>
    private static bool StaysLazy(IOperation value, IOperation build, int locals) => value.User() switch
    {
        IExpressionStatementOperation => true,
        IReturnOperation exit => exit.Function() == build,
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declared } => IsNeverRun(declared.Symbol, build, locals),
        ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
        ISimpleAssignmentOperation { Target: ILocalReferenceOperation local } => IsNeverRun(local.Local, build, locals),
        ISimpleAssignmentOperation { Target: IMemberReferenceOperation part, Parent: not IExpressionStatementOperation } member =>
            (part.Member.ContainingType.IsAnonymousType || part.Member.IsStored()) && StaysLazy(member, build, locals),
        { } user => OnlyHolds(user) && StaysLazy(user, build, locals),
        null => false,
    };

    private static bool OnlyHolds(IOperation user) => user switch
    {
        ITupleOperation or IAnonymousObjectCreationOperation or IObjectOrCollectionInitializerOperation or ICollectionExpressionOperation => true,
        IArrayInitializerOperation or IArrayCreationOperation or IConditionalOperation or ITranslatedQueryOperation => true,
        IObjectCreationOperation made => made.Arguments.IsEmpty || made.Type!.IsRecord,
        _ => Views.IsLazyQuery(user),
    };

    private static bool IsNeverRun(ILocalSymbol local, IOperation build, int locals) => locals > 0
        && build.Descendants().Where(use => use.Symbol().IsSame(local) && use.Assignment() is null).All(use => StaysLazy(use, build, locals - 1));
}
