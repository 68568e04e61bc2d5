using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Faults that are a keyword or a kind of statement, not a member with a row: <c>await</c>, <c>lock</c>, <c>dynamic</c>, pointers, <c>catch</c>, endless loops, <c>static</c>.</summary>
internal static class LanguageFaults
{
    public const string StaticAdvice = "keep it in the state, pass it as an argument, or make it readonly" + SettingAdvice;

    public const string SettingAdvice = "; read a setting with context.GetSetting";

    private const string SkipLocalsInit = "System.Runtime.CompilerServices.SkipLocalsInitAttribute";

    public static void Add(IOperation operation, BodyCollector body)
    {
        SyntaxNode site = operation.Syntax;
        switch (operation.Kind)
        {
            case OperationKind.Await when !WorkflowShape.IsTask(((IAwaitOperation)operation).Operation.Type):
            case OperationKind.Loop when operation is IForEachLoopOperation { IsAsynchronous: true }:
            case OperationKind.Using or OperationKind.UsingDeclaration when ImplicitSteps.IsAwaited(operation):
                body.Add(CatalogueText.Rows["M:System.Threading.Tasks.Task.Yield"], new Step(null, site, "await"));
                break;
            case OperationKind.Lock:
                body.Add(CatalogueText.Rows["T:System.Threading.Lock"], new Step(null, ((ILockOperation)operation).LockedValue.Syntax, "lock"));
                break;
            case OperationKind.DynamicInvocation or OperationKind.DynamicIndexerAccess or OperationKind.DynamicObjectCreation:
            case OperationKind.DynamicMemberReference when operation.Parent is not IDynamicInvocationOperation:
            case OperationKind.Binary or OperationKind.Unary or OperationKind.CompoundAssignment when operation.Type is IDynamicTypeSymbol:
                body.Add(CatalogueText.Rows["T:System.Runtime.CompilerServices.CallSite"], new Step(null, site, "dynamic"));
                break;
            case OperationKind.Conversion when operation is IConversionOperation { Operand.Type: IPointerTypeSymbol or IFunctionPointerTypeSymbol, Type: INamedTypeSymbol { IsRefLikeType: false } }:
                body.Add(CatalogueText.Rows["M:System.Runtime.CompilerServices.Unsafe.AsPointer``1(``0@)"], new Step(null, site, "address"));
                break;
            case OperationKind.FunctionPointerInvocation when operation is IFunctionPointerInvocationOperation call && call.GetFunctionPointerSignature().CallingConvention != default:
                body.Add(CatalogueText.Rows["T:System.Runtime.InteropServices.DllImportAttribute"], new Step(null, site, "native code"));
                break;
            case OperationKind.None when site is StackAllocArrayCreationExpressionSyntax { Initializer: null } && SkipsInitialization(body.Member):
                body.Add(CatalogueText.Rows["T:" + SkipLocalsInit], new Step(null, site, "stackalloc"));
                break;
            case OperationKind.SizeOf when ((ISizeOfOperation)operation).TypeOperand is IPointerTypeSymbol or { SpecialType: SpecialType.System_IntPtr or SpecialType.System_UIntPtr }:
                body.Add(CatalogueText.Rows["P:System.IntPtr.Size"], new Step(null, site, "sizeof"));
                break;
            case OperationKind.CatchClause when site is CatchClauseSyntax syntax:
                AddCatch((ICatchClauseOperation)operation, syntax, body);
                break;
            case OperationKind.Loop when IsEndless((ILoopOperation)operation) && !WorkflowShape.IsTask((body.Member as IMethodSymbol)?.ReturnType):
                body.Add(Fault.Unbounded, Verdict.Info, "give the loop a way out", new Step(null, site, "endless loop"));
                break;
        }
    }

    /// <returns>Whether the static member can be assigned.</returns>
    public static bool TryJudgeStatic(IMemberReferenceOperation reference, BodyCollector body)
    {
        ISymbol member = reference.Member;
        if (member.IsFixed() || (body.Engine.Reads(member) && !member.IsStored()))
        {
            return false;
        }

        // That of a machine has its diagnostic where it is declared.
        if (!body.Engine.Types.IsPartOfMachine(member.ContainingType))
        {
            var step = new Step(member, reference.Syntax);
            body.Summary.Findings.Add(SymbolNames.HasAttribute(member, "System.ThreadStaticAttribute")
                ? new Finding(CatalogueText.Rows["T:System.ThreadStaticAttribute"], step)
                : new Finding(Fault.Static, Verdict.Error, StaticAdvice, [step]));
        }

        return true;
    }

    private static bool SkipsInitialization(ISymbol member) => DocumentationIds.Scopes(member).Append(member.ContainingModule).Any(scope => SymbolNames.HasAttribute(scope, SkipLocalsInit));

    private static void AddCatch(ICatchClauseOperation clause, CatchClauseSyntax syntax, BodyCollector body)
    {
        var step = new Step(null, (SyntaxNode?)syntax.Declaration ?? syntax, syntax.Declaration is null ? "catch" : $"catch ({clause.ExceptionType.Name})");
        bool isBroad = (syntax.Declaration is null || clause.ExceptionType.Is("System.Exception") || clause.ExceptionType.Is("System.SystemException")) && !Narrows(clause.Filter, body);
        CatalogueRow? row = body.Engine.Catalogue.OfType(clause.ExceptionType);
        if ((row is null && !isBroad) || clause.SemanticModel.AnalyzeControlFlow(syntax.Block) is { Succeeded: true, EndPointIsReachable: false, ExitPoints.IsEmpty: true })
        {
            return;
        }

        // A workflow's catch that swallows a cancel or a refusal has a diagnostic of its own.
        if (DIKE0106_CancelSwallowed.Swallows(clause) || DIKE0107_RefusalSwallowed.Swallows(clause))
        {
            return;
        }

        body.Summary.Findings.Add(row is null ? new Finding(Fault.BroadCatch, Verdict.Warning, "catch the types that you expect, or let it fail the command", [step]) : new Finding(row, step));
    }

    /// <summary>Whether a filter names the types that it wants, or rules out those of the host.</summary>
    private static bool Narrows(IOperation? filter, BodyCollector body) =>
        filter is not null
        && filter.DescendantsAndSelf().Any(part => part is ILocalReferenceOperation local && filter.Parent!.Declares(local.Local))
        && (!filter.DescendantsAndSelf().Any(part => part is INegatedPatternOperation { Pattern: not IConstantPatternOperation } or IUnaryOperation { Operand: IIsTypeOperation })
            || filter.Descendants().Any(part => body.Engine.Catalogue.OfType((part as IPatternOperation)?.NarrowedType) is not null));

    private static bool IsEndless(ILoopOperation loop) =>
        loop is IWhileLoopOperation { Condition.ConstantValue.Value: true } or IForLoopOperation { Condition: null or { ConstantValue.Value: true } }
        && !loop.Descendants().Any(exit => exit.Function() == loop.Function()
            && (exit is IReturnOperation or IThrowOperation or IBranchOperation { BranchKind: BranchKind.GoTo } || (exit as IBranchOperation)?.Target.IsSame(loop.ExitLabel) == true));
}
