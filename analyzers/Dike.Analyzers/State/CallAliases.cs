using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Libraries;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>
/// What goes into a call and what comes out. Of the project's methods the returns are read. Of the framework's the signature says it: a generic method can only give out values of
/// <c>T</c> that it got (Wadler, "Theorems for free!", 1989), which serves all of LINQ and all collections without a list of them.
/// </summary>
internal sealed class CallAliases(DeterminismEngine engine, AliasFinder aliases, Inquiry inquiry)
{
    private static readonly ILookup<int, Alias> NoArguments = Array.Empty<Alias>().ToLookup(_ => 0);

    public Inquiry Inquiry { get; } = inquiry;

    public static IMethodSymbol? MethodOf(IOperation call) => call.Symbol() is IPropertySymbol property ? property.GetMethod : (call.Symbol() as IMethodSymbol)?.AsDeclared() ?? OperatorOf(call);

    public static IMethodSymbol? OperatorOf(IOperation value) =>
        (value as IBinaryOperation)?.OperatorMethod ?? (value as IUnaryOperation)?.OperatorMethod ?? (value as IConversionOperation)?.OperatorMethod;

    /// <summary>As <see cref="MethodOf"/>, but with a body where only one can run.</summary>
    public IMethodSymbol? RunBy(IOperation call) => MethodOf(call) is { } method ? engine.Implementations.OnlyOverride(method, call) : null;

    public ImmutableArray<(int Ordinal, Alias Value)> PassedBy(IOperation call)
    {
        ImmutableArray<(int, Alias)> passed = [];
        bool isChangedInPlace = call is ICompoundAssignmentOperation { OperatorMethod.IsStatic: false } or IIncrementOrDecrementOperation { OperatorMethod.IsStatic: false };
        IOperation? receiver = isChangedInPlace ? call.ChildOperations.First() : call.Receiver();
        bool onlyLooks = (MethodOf(call) is { IsReadOnly: true } or { MethodKind: MethodKind.PropertyGet } && call.Assignment() is null) || receiver?.Type?.IsReadOnly == true;
        Add(Alias.Receiver, onlyLooks && !Mutability.IsPlain(receiver?.Type) ? aliases.Of(receiver) : aliases.Changed(receiver).Concat(aliases.OfCopiedStruct(receiver)));
        if (call is IBinaryOperation or IUnaryOperation or IConversionOperation or ICompoundAssignmentOperation or IIncrementOrDecrementOperation)
        {
            int ordinal = 0;
            foreach (IOperation operand in call.ChildOperations.Skip(isChangedInPlace ? 1 : 0))
            {
                Add(ordinal++, aliases.Of(operand));
            }
        }

        foreach (IArgumentOperation argument in call.Arguments())
        {
            if (argument.Parameter is { RefKind: not RefKind.Out } parameter)
            {
                Add(OrdinalOf(argument), parameter.RefKind == RefKind.Ref ? aliases.Owners(argument.Value) : aliases.Of(argument.Value));
            }
        }

        foreach (IParameterSymbol parameter in (call as IMethodReferenceOperation)?.Method.Parameters ?? [])
        {
            Add(parameter.Ordinal, GivenTo(call, parameter));
        }

        return passed;

        void Add(int ordinal, IEnumerable<Alias> values)
        {
            foreach (Alias value in values)
            {
                passed = passed.Add((ordinal, value));
            }
        }
    }

    /// <summary>What a call returns, or gives to an <c>out</c> parameter.</summary>
    public IEnumerable<Alias> ResultOf(IOperation call, IParameterSymbol? output = null)
    {
        if (RunBy(call) is not { MethodKind: not MethodKind.DelegateInvoke } method)
        {
            return output is null && call.Receiver() is { } function && aliases.Variables.OnlyValueOf(function) is IDelegateCreationOperation { Target: IAnonymousFunctionOperation lambda } ? ResultsOf(lambda) : [];
        }

        if (method is { Name: "MemberwiseClone", ContainingType.SpecialType: SpecialType.System_Object })
        {
            return aliases.OfClone(call.Receiver());
        }

        if (method.IsOfFramework())
        {
            return Mutators.TakesOut(method) && aliases.Of(call.Subject()).All(from => from.IsItself) ? [] : OfFramework(call, method, output);
        }

        var definition = (IMethodSymbol)method.Definition();
        int added = ((output?.ContainingSymbol as IMethodSymbol)?.Parameters.Length ?? 0) - definition.Parameters.Length;
        IParameterSymbol? declared = output is null ? null : definition.Parameters[output.Ordinal - added];
        return engine.Reads(method) ? AtCall(call, Ask((ISymbol?)declared ?? definition, definition, [], inner => AliasFinder.Few(inner.Calls.Returned(definition, declared))))
            : call is IMethodReferenceOperation ? []
            : AtCall(call, ByFacts(definition, SharedResult.ExitOf(declared), output?.Type ?? call.Type!));
    }

    /// <summary>Aliases of the callee as the caller has them.</summary>
    public IEnumerable<Alias> AtCall(IOperation call, IEnumerable<Alias> ofCallee)
    {
        ISymbol callee = RunBy(call)!.Definition();
        return ofCallee.SelectMany(relative => (relative.Root switch
        {
            null when !callee.IsNestedFunction() => aliases.Of(callee.IsOfExtensionBlock() ? call.Subject() : call.Receiver()),
            IParameterSymbol own when own.ContainingSymbol.IsSame(callee) => aliases.Of(OperatorOf(call) is null ? ValueOf(call, own.Ordinal) : call.ChildOperations.ElementAtOrDefault(own.Ordinal)),
            var shared => [Alias.Of(shared)],
        }).Select(actual => actual.Then(relative))).OfType<Alias>();
    }

    /// <summary>What a parameter of a lambda or method group gets from the method that it is an argument of.</summary>
    public IEnumerable<Alias> GivenTo(IOperation function, IParameterSymbol parameter) => function.Parent?.Parent is IArgumentOperation argument ? GivenThrough(argument, parameter.Ordinal) : [];

    /// <summary>What an argument is or holds once a method of the project has put it, or its items, into the object of the caller.</summary>
    public IEnumerable<Alias> KeptBy(IInvocationOperation call, IArgumentOperation argument) =>
        MethodOf(call)!.Definition() is IMethodSymbol method && engine.Reads(method) && method.Parameters.ElementAtOrDefault(OrdinalOf(argument)) is { } parameter
            ? AtCall(call, Ask(parameter, method, [], inner => KeptOf(parameter, method, inner.Variables))).Where(alias => alias.Root is null && aliases.Of(call.Instance).Any(keeper => keeper.IsItself))
            : [];

    /// <summary>What a method of the project puts into a collection that it is given.</summary>
    public IEnumerable<Alias> FilledBy(IArgumentOperation argument) =>
        RunBy(argument.Parent!)?.Definition() is IMethodSymbol method && engine.Reads(method) && method.Parameters.ElementAtOrDefault(OrdinalOf(argument)) is { } parameter
            ? AtCall(argument.Parent!, Ask(parameter, method, [], inner => AliasFinder.Few(FillingsOf(parameter, method, inner.Variables)).ToList()))
            : [];

    /// <summary>What a call gives to the parameter with this ordinal.</summary>
    public static IOperation? ValueOf(IOperation call, int ordinal) =>
        ordinal == Alias.Receiver ? call.Receiver() : call.Arguments().FirstOrDefault(argument => OrdinalOf(argument) == ordinal)?.Value;

    private IEnumerable<Alias> GivenThrough(IArgumentOperation argument, int ordinal)
    {
        if (argument is not { Parameter: { OriginalDefinition.Type: INamedTypeSymbol { DelegateInvokeMethod: { } invoke } } taker, Parent: { } call }
            || ordinal >= invoke.Parameters.Length || MethodOf(call)?.Definition() is not IMethodSymbol method)
        {
            return [];
        }

        if (taker.IsOfFramework())
        {
            return ByType(call, invoke.Parameters[ordinal].Type);
        }

        return method.Parameters.ElementAtOrDefault(OrdinalOf(argument)) is not { } callback ? []
            : engine.Reads(method) ? AtCall(call, AliasFinder.Few(Ask(callback, method, NoArguments, inner => inner.Calls.ArgumentsOf(callback, method))[ordinal]))
            : AtCall(call, ByFacts(method, SharedResult.ExitOf(callback, ordinal), ((INamedTypeSymbol)taker.Type).DelegateInvokeMethod!.Parameters[ordinal].Type));
    }

    private IEnumerable<Alias> ByFacts(IMethodSymbol method, string exit, ITypeSymbol type) =>
        engine.NodeOf(Callee.Of(method)).Summary.Results.Where(result => result.Exit == exit).SelectMany(result => result.AliasesOf(method, type, engine.Compilation));

    private T Ask<T>(ISymbol subject, IMethodSymbol callee, T none, Func<AliasFinder, T> answer)
        where T : class => Inquiry.Ask(subject, none, inner => answer(new AliasFinder(engine, callee, inner)));

    private IEnumerable<Alias> FillingsOf(IParameterSymbol parameter, IMethodSymbol method, Variables inner)
    {
        IOperation[] uses = [.. engine.BodyOf(method).SelectMany(body => inner.UsesOf(parameter, body))];
        return uses.Any(use => use.Assignment() is not null) ? [] : uses.SelectMany(inner.FilledAt);
    }

    private Alias[] KeptOf(IParameterSymbol parameter, IMethodSymbol method, Variables inner)
    {
        IOperation[] uses = [.. engine.BodyOf(method).SelectMany(body => inner.UsesOf(parameter, body))];
        return uses.Any(use => use.Assignment() is not null) ? [] : AliasFinder.Few(uses.SelectMany(inner.KeptBy));
    }

    /// <summary>A member of an extension block that is called as a static method gets its receiver first.</summary>
    private static int OrdinalOf(IArgumentOperation argument) =>
        argument.Parameter is { } parameter ? parameter.Ordinal - (argument.Parent is IInvocationOperation { TargetMethod: { IsStatic: true } called } && !called.AsDeclared().IsStatic ? 1 : 0) : int.MaxValue;

    /// <summary>What the method whose body this is invokes its callback with, or has it invoked with, by ordinal.</summary>
    public ILookup<int, Alias> ArgumentsOf(IParameterSymbol callback, IMethodSymbol method)
    {
        int count = (callback.Type as INamedTypeSymbol)?.DelegateInvokeMethod?.Parameters.Length ?? 0;
        return engine.BodyOf(method).SelectMany(body => aliases.Variables.UsesOf(callback, body)).SelectMany(use => use.Parent switch
        {
            IArgumentOperation passedOn => Enumerable.Range(0, count).SelectMany(ordinal => GivenThrough(passedOn, ordinal).Select(value => (Ordinal: ordinal, Value: value))),
            { } run when run.Receiver() == use => PassedBy(run),
            _ => [],
        }).ToLookup(passed => passed.Ordinal, passed => passed.Value);
    }

    /// <summary>What the method whose body this is returns, or gives to an <c>out</c> parameter.</summary>
    public Alias[] Returned(IMethodSymbol method, IParameterSymbol? output)
    {
        ImmutableArray<IOperation> bodies = engine.BodyOf(method);
        if (output is not null)
        {
            return [.. bodies.SelectMany(body => aliases.Variables.UsesOf(output, body)).SelectMany(use => use.Assignment() switch
            {
                IArgumentOperation { Parent: { } call } passedOn => ResultOf(call, passedOn.Parameter),
                var assignment => aliases.Of((assignment as ISimpleAssignmentOperation)?.Value),
            })];
        }

        return method.MethodKind == MethodKind.Constructor ? [.. KeptBy(method)] :
        [
            .. bodies.SelectMany(body => body.Returns().SelectMany(exit => exit.Kind == OperationKind.YieldReturn
                ? aliases.Of(exit.ReturnedValue).HeldAs(exit.ReturnedValue?.Type).Concat(Captures.UsesIn(body, method.Parameters).SelectMany(aliases.Of).AsViews())
                : aliases.Of(exit.ReturnedValue).Where(alias => !Removals.IsTakenOut(alias, exit.ReturnedValue!, engine)))),
        ];
    }

    /// <summary>What a new object holds of the arguments of its constructor. One that copies them holds nothing.</summary>
    private IEnumerable<Alias> KeptBy(IMethodSymbol constructor)
    {
        IEnumerable<Alias> assigned = engine.BodyOf(constructor).SelectMany(body => body.Descendants()).OfType<ISimpleAssignmentOperation>()
            .Where(assignment => assignment.Target.Receiver().IsThis()).SelectMany(aliases.Variables.PutInBy);
        return constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is not TypeDeclarationSyntax ? assigned :
            from member in constructor.ContainingType.GetMembers()
            where member is { IsStatic: false } and (IFieldSymbol or IPropertySymbol)
            let kept = constructor.Parameters.FirstOrDefault(one => member.Name == $"<{one.Name}>P" || (member is IPropertySymbol && member.Locations.SequenceEqual(one.Locations)))
            from alias in kept is not null
                ? new[] { Alias.Of(kept) }.HeldAs(kept.Type, kept)
                : engine.BodyOf(member).OfType<ISymbolInitializerOperation>().SelectMany(initial => aliases.Of(initial.Value).HeldAs(initial.Value.Type, member))
            select alias;
    }

    private IEnumerable<Alias> OfFramework(IOperation call, IMethodSymbol method, IParameterSymbol? output)
    {
        if (output is not null ? method.Name == "TryGetAlternateLookup" : Mutability.IsWindow(call.Type) || method.Name is "AsReadOnly" or "AsEnumerable" or "GetViewBetween"
            or "GetViewFrom" or "GetViewTo"
            || method is { Name: ".ctor", ContainingType.Name: "ReadOnlyCollection" or "ReadOnlyDictionary" or "ReadOnlySet" })
        {
            return aliases.Of(call.Subject());
        }

        ITypeSymbol declared = output?.OriginalDefinition.Type ?? (method.MethodKind == MethodKind.Constructor ? method.ContainingType.OriginalDefinition : method.OriginalDefinition.ReturnType);
        IEnumerable<Alias> items = ByType(call, declared);
        return declared.Name is "IEnumerable" or "IOrderedEnumerable" ? items.Concat(call.Arguments().SelectMany(argument => aliases.Of(argument.Value)).AsViews()) : items;
    }

    /// <summary>What a value is that the method declares to be of this type.</summary>
    private IEnumerable<Alias> ByType(IOperation call, ITypeSymbol declared) =>
        from pair in call.Symbol()!.TypeArguments()
        where declared.Mentions(pair.Parameter) && !Mutability.IsPlain(pair.Argument)
        let values = ValuesOf(call, pair.Parameter, pair.Argument)
        from alias in declared is ITypeParameterSymbol ? values : values.HeldAs(pair.Argument)
        select alias;

    private IEnumerable<Alias> ResultsOf(IOperation? function) => function is IMethodReferenceOperation ? ResultOf(function) : function?.Returns().SelectMany(exit => aliases.Of(exit.ReturnedValue)) ?? [];

    private IEnumerable<Alias> ValuesOf(IOperation call, ITypeParameterSymbol parameter, ITypeSymbol type)
    {
        IEnumerable<Alias> values = parameter.DeclaringMethod is null ? aliases.Of(call.Receiver()).Enter(type) : [];
        foreach (IArgumentOperation argument in call.Arguments().Where(argument => argument.Parameter is { RefKind: not RefKind.Out }))
        {
            ITypeSymbol declared = argument.Parameter!.OriginalDefinition.Type;
            IEnumerable<Alias> sources = Enumerable.Repeat(argument.Value, 1).SelectMany(aliases.Of);
            if (declared is INamedTypeSymbol { DelegateInvokeMethod: { } invoke })
            {
                (declared, sources) = (invoke.ReturnType, ResultsOf((argument.Value as IDelegateCreationOperation)?.Target));
            }

            if (declared.Mentions(parameter) || declared.SpecialType == SpecialType.System_Collections_IEnumerable)
            {
                values = values.Concat(declared is ITypeParameterSymbol ? sources : sources.Enter(type));
            }
        }

        return values;
    }
}
