using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>
/// Proves something of a value by all the places that it can come from: the returns of a helper, the assignments of a member, the arguments for a parameter. By induction, so
/// <c>last = last + 1</c> keeps what holds of <c>last</c>. One instance per question.
/// </summary>
/// <param name="engine">The engine.</param>
/// <param name="holds">What is to be proven, of one of those places.</param>
internal sealed class Origins(DeterminismEngine engine, Func<IOperation, bool> holds)
{
    private readonly HashSet<ISymbol> _assumed = new(SymbolEqualityComparer.Default);

    /// <summary>Whether a local or parameter keeps its first value.</summary>
    public static bool IsNeverChanged(IOperation variable, DeterminismEngine engine) => engine.Bodies.UsesOf(variable.Symbol()!, variable)
        .All(use => use.Assignment() is null && use.Parent is not IArgumentOperation { Parameter.RefKind: RefKind.Ref });

    /// <param name="value">A use of a member or parameter, or a call.</param>
    /// <param name="holdsOfDefault">Whether it holds of a member that nobody has set.</param>
    public bool AllHold(IOperation value, bool holdsOfDefault)
    {
        if (value.Symbol()?.Definition() is not { } symbol || !engine.Reads(symbol) || (symbol is IParameterSymbol && !IsNeverChanged(value, engine)))
        {
            return false;
        }

        IOperation?[] values = engine.Remember(symbol, () => Of(symbol).ToArray());
        bool mayBeUnset = symbol.IsStored() && !(values.Any(one => one?.Parent is ISymbolInitializerOperation or IArgumentOperation) && (symbol.IsStatic || symbol.ContainingType.IsReferenceType));

        // What the source never sets, a serializer may.
        return (values.Length > 0 || symbol is IFieldSymbol { DeclaredAccessibility: Accessibility.Private }) && (holdsOfDefault || !mayBeUnset)
            && Assuming(symbol, () => values.All(one => one is not null && holds(one)));
    }

    /// <summary>While a proof runs, what it is to show may be used.</summary>
    public bool Assuming(ISymbol symbol, Func<bool> proof)
    {
        if (!_assumed.Add(symbol))
        {
            return true;
        }

        bool isProven = proof();
        _assumed.Remove(symbol);
        return isProven;
    }

    /// <summary>A codec only puts back what the state has held.</summary>
    private static bool IsOfGenerator(SyntaxNode place) =>
        place.Ancestors().OfType<MemberDeclarationSyntax>().Any(member => member.AttributeLists.ToString().Contains(KnownNames.Generator));

    private static IOperation? GivenTo(IOperation? place) => place?.Assignment() switch
    {
        IDeconstructionAssignmentOperation all => place.Parent == all.Target && all.Value.Unconverted() is ITupleOperation parts ? parts.Elements.ElementAtOrDefault(((ITupleOperation)all.Target).Elements.IndexOf(place)) : null,
        IAssignmentOperation assignment and not ICompoundAssignmentOperation => assignment.Value,
        var change => change is IArgumentOperation ? null : change,
    };

    private static IOperation? ArgumentFor(IParameterSymbol parameter, IOperation? call) => call.Arguments().FirstOrDefault(argument => argument.Parameter?.Ordinal == parameter.Ordinal)?.Value;

    /// <summary>A null stands for values that cannot be seen.</summary>
    private IEnumerable<IOperation?> Of(ISymbol symbol) => symbol switch
    {
        IParameterSymbol { RefKind: RefKind.None, ContainingSymbol: IMethodSymbol helper } parameter when IsOnlyCalledHere(helper) =>
            UsesOf(helper, _ => true).Select(name => ArgumentFor(parameter, name.Parent is InvocationExpressionSyntax call ? OperationOf(call) : null)),
        IParameterSymbol { RefKind: RefKind.None, ContainingSymbol: IMethodSymbol constructor } parameter when IsOnlyMadeHere(constructor) =>
            CreationsBy(constructor).Select(creation => ArgumentFor(parameter, creation)),
        IParameterSymbol { RefKind: RefKind.None, ContainingSymbol: INamedTypeSymbol block } when !Implementations.IsPublic(block) =>
            block.GetMembers().Where(member => member is { IsStatic: false } and (IPropertySymbol or IMethodSymbol { MethodKind: MethodKind.Ordinary }))
                .SelectMany(member => UsesOf(member, _ => true)).Select(name => OperationOf(name.Parent as InvocationExpressionSyntax ?? name).Receiver()),
        _ when symbol.CanBeOverridden() => [null],
        _ when symbol.IsStored() && IsOnlySetHere(symbol) => FirstValuesOf(symbol).Concat(UsesOf(symbol, Places.MayBeChanged).Select(place => GivenTo(OperationOf(place)))),
        _ when !symbol.IsStored() && ((symbol as IPropertySymbol)?.GetMethod ?? symbol as IMethodSymbol) is { } helper =>
            engine.BodyOf(helper).SelectMany(body => body.Returns()).Select(exit => exit.ReturnedValue),
        _ => [null],
    };

    /// <summary>The initializer, or for a positional member of a record what its constructor is given.</summary>
    private IEnumerable<IOperation?> FirstValuesOf(ISymbol member) =>
        member.ContainingType.InstanceConstructors.SelectMany(constructor => constructor.Parameters).FirstOrDefault(parameter => parameter.Locations.SequenceEqual(member.Locations)) is { } position
            ? Of(position)
            : engine.BodyOf(member).OfType<ISymbolInitializerOperation>().Select(initial => initial.Value);

    /// <summary>No other constructor can call it, and no caller can send an object of its type.</summary>
    private bool IsOnlyMadeHere(IMethodSymbol constructor) =>
        constructor is { MethodKind: MethodKind.Constructor, ContainingType: { IsSealed: true } type } && type.InstanceConstructors.Count(one => !one.IsImplicitlyDeclared) == 1
        && engine.States.Contains(type) && !engine.States.IsInArguments(type);

    private bool IsOnlyCalledHere(IMethodSymbol helper) =>
        helper.MethodKind is MethodKind.Ordinary or MethodKind.LocalFunction && !engine.Types.IsRoot(helper)
        && (helper.DeclaredAccessibility == Accessibility.Private || ((helper.IsStatic || helper.IsOfExtensionBlock()) && !Implementations.IsPublic(helper)));

    /// <summary>Not so a member that comes with an argument, or through a setter of its own.</summary>
    private bool IsOnlySetHere(ISymbol member) =>
        member.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax(engine.Cancellation) switch
        {
            PropertyDeclarationSyntax { AccessorList: { } all } => all.Accessors.All(accessor => accessor is { Body: null, ExpressionBody: null }),
            var declaration => declaration is VariableDeclaratorSyntax or ParameterSyntax,
        }
        && (member.IsStatic
            ? member.IsFixed()
            : !engine.States.IsInArguments(member.ContainingType) && (!Implementations.IsPublic((member as IPropertySymbol)?.SetMethod ?? member) || engine.States.Contains(member.ContainingType)));

    /// <summary>Only the bodies are bound in which the name stands as it is wanted.</summary>
    private IEnumerable<SyntaxNode> UsesOf(ISymbol member, Func<SyntaxNode, bool> isWanted) =>
        from place in engine.Bodies.NamesOf(member, engine.Cancellation).Select(Places.AccessOf)
        where isWanted(place) && !IsOfGenerator(place) && member.IsSame(engine.Bodies.ModelOf(place.SyntaxTree).GetSymbolInfo(place, engine.Cancellation).Symbol?.Definition())
        select place;

    private IEnumerable<IOperation> CreationsBy(IMethodSymbol constructor) =>
        from creation in engine.Bodies.ParentsOf("new", constructor, engine.Cancellation).OfType<BaseObjectCreationExpressionSyntax>()
        let count = creation.ArgumentList?.Arguments.Count ?? 0
        where constructor.Parameters.Last().IsParams || (count <= constructor.Parameters.Length && count >= constructor.Parameters.Count(parameter => !parameter.IsOptional))
        where (creation as ObjectCreationExpressionSyntax)?.Type.ToString().Contains(constructor.ContainingType.Name) != false && !IsOfGenerator(creation)
        let operation = OperationOf(creation)
        where constructor.IsSame(operation.Symbol()?.Definition())
        select operation;

    private IOperation? OperationOf(SyntaxNode node) => engine.Bodies.ModelOf(node.SyntaxTree).GetOperation(node, engine.Cancellation);
}
