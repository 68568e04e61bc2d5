using Dike.Analyzers.Faults;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>
/// Calls that the operation tree does not show as such: foreach, using, await, deconstruction, patterns, <c>with</c>, formatting, collection expressions, and what the framework calls on
/// objects that it is given. Each would be a hole through which a clock could reach the state unseen.
/// </summary>
internal static class ImplicitSteps
{
    public static void Add(IOperation operation, BodyCollector body)
    {
        SyntaxNode site = operation.Syntax;
        switch (operation.Kind)
        {
            case OperationKind.Loop when operation is IForEachLoopOperation { Syntax: CommonForEachStatementSyntax syntax } loop:
                AddForEach(loop, syntax, body);
                break;
            case OperationKind.Await when site is AwaitExpressionSyntax awaiting && operation.SemanticModel.GetAwaitExpressionInfo(awaiting) is var info:
                body.AddImplied(info.GetAwaiterMethod, site);
                body.AddImplied(info.IsCompletedProperty?.GetMethod, site);
                body.AddImplied(info.GetResultMethod, site);
                break;
            case OperationKind.DeconstructionAssignment when site is AssignmentExpressionSyntax assignment:
                AddDeconstruction(operation.SemanticModel.GetDeconstructionInfo(assignment), site, body.Aliases.Of(((IAssignmentOperation)operation).Value), body);
                TupleSteps.AddConversions(((IAssignmentOperation)operation).Value.Type, operation.Type, site, body);
                break;
            case OperationKind.RecursivePattern or OperationKind.ListPattern or OperationKind.SlicePattern or OperationKind.ImplicitIndexerReference:
                AddAccessors(operation, body);
                break;
            case OperationKind.Using or OperationKind.UsingDeclaration:
                AddDispose(operation.ChildOperations.First(), IsAwaited(operation), body);
                break;
            case OperationKind.With when operation.Type is INamedTypeSymbol { IsReferenceType: true } record:
                body.AddImplied(record.InstanceConstructors.FirstOrDefault(ConstructorSteps.IsCopyConstructor), site);
                break;
            case OperationKind.Interpolation or OperationKind.InterpolatedStringAppendFormatted or OperationKind.Binary or OperationKind.CompoundAssignment:
                Formatting.Add(operation, body);
                break;
            case OperationKind.CollectionExpression:
                AddCollection((ICollectionExpressionOperation)operation, body);
                break;
            case OperationKind.Spread:
                AddSpread((ISpreadOperation)operation, body);
                break;
            case OperationKind.TypeParameterObjectCreation:
                body.Summary.TypeUses.Add(new TypeUse(Behaviour.Create, operation.Type!, new Step(null, site)));
                break;
            case OperationKind.Conversion:
                AddCallbacks((IConversionOperation)operation, body);
                TupleSteps.AddConversions(((IConversionOperation)operation).Operand.Type, operation.Type, site, body);
                break;
            case OperationKind.Coalesce when operation is ICoalesceOperation either:
                TupleSteps.AddConversions(either.Value.Type, either.Type, site, body);
                break;
            case OperationKind.TupleBinary when operation is ITupleBinaryOperation test:
                TupleSteps.AddComparisons(test, body);
                break;
        }
    }

    public static bool IsAwaited(IOperation disposal) => disposal is IUsingOperation { IsAsynchronous: true } or IUsingDeclarationOperation { IsAsynchronous: true };

    private static void AddForEach(IForEachLoopOperation loop, CommonForEachStatementSyntax syntax, BodyCollector body)
    {
        ForEachStatementInfo info = loop.SemanticModel.GetForEachStatementInfo(syntax);
        body.AddImplied(info.GetEnumeratorMethod, syntax.Expression, loop.Collection.Unconverted().Type, body.Aliases.Of(loop.Collection));
        AddEnumerator(info.GetEnumeratorMethod?.ReturnType, syntax.Expression, loop.IsAsynchronous ? "Async" : "", body);
        body.AddImplied(info.ElementConversion.MethodSymbol, syntax.Expression);
        TupleSteps.AddConversions(info.ElementType, (loop.LoopControlVariable as IVariableDeclaratorOperation)?.Symbol.Type ?? loop.LoopControlVariable.Type, syntax.Expression, body);
        if (syntax is ForEachVariableStatementSyntax deconstructing)
        {
            AddDeconstruction(loop.SemanticModel.GetDeconstructionInfo(deconstructing), deconstructing.Variable, body.Aliases.Of(loop.Collection).Enter(info.ElementType), body);
        }
    }

    private static void AddSpread(ISpreadOperation spread, BodyCollector body)
    {
        IMethodSymbol? start = spread.Operand.Type is { } type ? type.Parameterless("GetEnumerator") ?? ExtensionsOf(type, "GetEnumerator", spread).FirstOrDefault() : null;
        body.AddImplied(start, spread.Syntax, spread.Operand.Type, body.Aliases.Of(spread.Operand));
        AddEnumerator(start?.ReturnType, spread.Syntax, "", body);
        body.AddImplied(spread.ElementConversion.MethodSymbol, spread.Syntax);
        TupleSteps.AddConversions(spread.ElementType, ItemOf(spread.Parent?.Type), spread.Syntax, body);
    }

    private static ITypeSymbol? ItemOf(ITypeSymbol? collection) =>
        (collection?.AllInterfaces.FirstOrDefault(role => role.Is("System.Collections.Generic.IEnumerable`1")) ?? collection).Parts().FirstOrDefault();

    private static void AddEnumerator(ITypeSymbol? enumerator, SyntaxNode site, string suffix, BodyCollector body)
    {
        foreach (string name in enumerator?.IsOfFramework() == false ? ["MoveNext" + suffix, "get_Current", "Dispose" + suffix] : Array.Empty<string>())
        {
            body.AddImplied(enumerator!.Parameterless(name), site, enumerator);
        }
    }

    private static void AddCollection(ICollectionExpressionOperation collection, BodyCollector body)
    {
        body.AddCall(collection.ConstructMethod, collection);
        if (collection is not { ConstructMethod: { MethodKind: MethodKind.Constructor, ContainingType: var type }, Elements.IsEmpty: false })
        {
            return;
        }

        // Which one the compiler has chosen it does not say: one that fits exactly, or else any.
        IMethodSymbol[] own = [.. type.Methods("Add").Where(add => add.Parameters.Length > 0 && add.Parameters.Skip(1).All(more => more.IsOptional || more.IsParams))];
        foreach (ITypeSymbol? item in collection.Elements.Select(element => (element as ISpreadOperation)?.ElementType ?? element.Type).Distinct<ITypeSymbol?>(SymbolEqualityComparer.Default))
        {
            IMethodSymbol? exact = own.FirstOrDefault(add => add.Parameters.Length == 1 && add.Parameters[0].Type.IsSame(item) && add.ContainingType.TypeKind != TypeKind.Interface);
            foreach (IMethodSymbol add in exact is null ? own.Concat(type.Is("System.Collections.Generic.List`1") ? [] : ExtensionsOf(type, "Add", collection)) : [exact])
            {
                body.AddImplied(add, collection.Syntax, type);
            }
        }
    }

    private static IEnumerable<IMethodSymbol> ExtensionsOf(ITypeSymbol type, string name, IOperation where) =>
        where.SemanticModel!.LookupSymbols(where.Syntax.SpanStart, type, name, includeReducedExtensionMethods: true).OfType<IMethodSymbol>()
            .Where(method => method.ReducedFrom is not null || method.ContainingType.IsExtension).Select(method => method.ReducedFrom ?? method);

    private static void AddAccessors(IOperation operation, BodyCollector body)
    {
        ISymbol?[] members = operation switch
        {
            IRecursivePatternOperation pattern => [pattern.DeconstructSymbol],
            IListPatternOperation list => [list.LengthSymbol, list.IndexerSymbol],
            IImplicitIndexerReferenceOperation index =>
                [index.LengthSymbol, index.IsOverwritten() ? null : index.IndexerSymbol, index.Assignment() is null ? null : (index.IndexerSymbol as IPropertySymbol)?.SetMethod],
            _ => [((ISlicePatternOperation)operation).SliceSymbol],
        };
        foreach (ISymbol member in members.OfType<ISymbol>())
        {
            IEnumerable<Alias> matched = operation is IRecursivePatternOperation parts ? body.Aliases.Variables.MatchedBy(parts) : [];
            body.AddImplied((member as IPropertySymbol)?.GetMethod ?? member as IMethodSymbol, operation.Syntax, value: matched);
        }
    }

    private static void AddDeconstruction(DeconstructionInfo info, SyntaxNode site, IEnumerable<Alias> value, BodyCollector body)
    {
        body.AddImplied(info.Method, site, value: value);
        body.AddImplied(info.Conversion?.MethodSymbol, site);
        foreach (DeconstructionInfo nested in info.Nested)
        {
            AddDeconstruction(nested, site, [], body);
        }
    }

    private static void AddDispose(IOperation resources, bool isAwaited, BodyCollector body)
    {
        (string name, string role) = isAwaited ? ("DisposeAsync", "System.IAsyncDisposable") : ("Dispose", "System.IDisposable");
        IEnumerable<IOperation> each = (resources as IVariableDeclarationGroupOperation)?.Declarations.SelectMany(declaration => declaration.Declarators) ?? Enumerable.Repeat(resources, 1);
        foreach (IOperation resource in each)
        {
            ITypeSymbol? type = (resource as IVariableDeclaratorOperation)?.Symbol.Type ?? resource.Type;
            IMethodSymbol? method = type?.Parameterless(name) ?? body.Engine.Compilation.GetTypeByMetadataName(role)?.Parameterless(name);
            body.AddImplied(method, resource.Syntax, type, body.Aliases.Of(resource is IVariableDeclaratorOperation declared ? declared.Initializer?.Value : resource));
        }
    }

    /// <summary>
    /// An object that becomes a comparer, a sequence or the like is called by code that cannot be seen, so it counts here, as a lambda does where it is made.
    /// Its hash code does not: a dictionary only finds items by it.
    /// </summary>
    private static void AddCallbacks(IConversionOperation conversion, BodyCollector body)
    {
        if (conversion is not { Type: INamedTypeSymbol { IsAbstract: true } role, Operand.Type: { } type, OperatorMethod: null } || type.IsOfFramework() || body.Engine.Reads(role))
        {
            return;
        }

        if (role.IsOfFramework() || (conversion.Parent is IArgumentOperation { Parameter: { } parameter } && !body.Engine.Reads(parameter)))
        {
            IEnumerable<ISymbol> members = role.TypeKind == TypeKind.Interface ? role.AllInterfaces.Prepend(role).SelectMany(level => level.GetMembers()) : role.GetMembers();
            foreach (IMethodSymbol method in members.OfType<IMethodSymbol>().Where(method => method is { IsStatic: false, Name: not "GetHashCode" } && method.CanBeOverridden()))
            {
                body.AddImplied(method, conversion.Syntax, type);
            }
        }
    }
}
