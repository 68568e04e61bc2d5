using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Identity;

/// <summary>The members that an operation may call without naming them. They can be extensions, which the operands' types do not lead to.</summary>
internal static class ImplicitCalls
{
    public static IEnumerable<ISymbol?> Of(IOperation operation, SemanticModel model) => operation switch
    {
        IInvocationOperation call => [call.TargetMethod],
        IPropertyReferenceOperation read => [read.Property],
        IConversionOperation conversion => [conversion.OperatorMethod],
        IUnaryOperation unary => [unary.OperatorMethod],
        IBinaryOperation binary => [binary.OperatorMethod],
        ICompoundAssignmentOperation assignment => [assignment.OperatorMethod],
        IIncrementOrDecrementOperation step => [step.OperatorMethod],
        IRecursivePatternOperation pattern => [pattern.DeconstructSymbol],
        IListPatternOperation list => [list.LengthSymbol, list.IndexerSymbol],
        ISlicePatternOperation slice => [slice.SliceSymbol],
        IImplicitIndexerReferenceOperation index => [index.LengthSymbol, index.IndexerSymbol],
        ICollectionExpressionOperation collection => Named("Add", collection, model).Append(collection.ConstructMethod),
        ISpreadOperation spread => Named("GetEnumerator", spread.Operand, model),
        IDeconstructionAssignmentOperation { Syntax: AssignmentExpressionSyntax syntax } => Of(model.GetDeconstructionInfo(syntax)),
        IForEachLoopOperation { Syntax: CommonForEachStatementSyntax loop } => Of(loop, model),
        _ => [],
    };

    private static IEnumerable<ISymbol?> Of(CommonForEachStatementSyntax loop, SemanticModel model)
    {
        ForEachStatementInfo info = model.GetForEachStatementInfo(loop);
        IEnumerable<ISymbol?> deconstructors = loop is ForEachVariableStatementSyntax tuple ? Of(model.GetDeconstructionInfo(tuple)) : [];
        return deconstructors.Concat([info.GetEnumeratorMethod, info.MoveNextMethod, info.CurrentProperty]);
    }

    private static IEnumerable<ISymbol?> Of(DeconstructionInfo info) => info.Nested.SelectMany(Of).Append(info.Method);

    /// <summary>All candidates, where the compiler does not say which one it chose.</summary>
    private static IEnumerable<ISymbol?> Named(string name, IOperation receiver, SemanticModel model) => receiver.Type is null
        ? []
        : model.LookupSymbols(receiver.Syntax.SpanStart, receiver.Type, name, includeReducedExtensionMethods: true).AsEnumerable();
}
