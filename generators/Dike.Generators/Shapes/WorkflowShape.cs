using Dike.Compatibility;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Shapes;

/// <summary>The workflow of a machine as the user has declared it, and what is wrong with that.</summary>
internal sealed class WorkflowShape
{
    /// <summary>What the names of a workflow's attribute and types begin with, for quick searches in source text.</summary>
    public const string Prefix = "Workflow";

    private static readonly string[] PublicNames = ["Signal", "Cancel", "Retry", "Status", "Steps", "Result"];

    private readonly TypeClassifier _types;

    public WorkflowShape(INamedTypeSymbol machine, Compilation compilation)
    {
        Machine = machine;
        _types = new TypeClassifier(compilation, machine);
        Methods = [.. MethodsOf(machine).OrderBy(IsRetired).ThenBy(method => method.Name, StringComparer.Ordinal)];
        Signals = [.. SignalsOf(machine).OrderBy(signal => signal.Name, StringComparer.Ordinal)];
    }

    public INamedTypeSymbol Machine { get; }

    /// <summary>The current method, then the retired ones.</summary>
    public IMethodSymbol[] Methods { get; }

    public (string Name, ITypeSymbol Type)[] Signals { get; }

    public InteractionShape Interaction => field ??= new(this);

    public TypeClassifier Types => _types;

    public IMethodSymbol Current => Methods[0];

    /// <summary>The current method's name, as the client's methods have it.</summary>
    public string Name => Current.Name.EndsWith("Async", StringComparison.Ordinal) ? Current.Name.Remove(Current.Name.Length - 5) : Current.Name;

    public ITypeSymbol? Result => ValueOf(Current.ReturnType);

    public string? KeepFor => Option<string?>(Current, "KeepFor", null);

    public string? KeepEarlySignalsFor => Option<string?>(Current, "KeepEarlySignalsFor", null);

    /// <summary>The effects that it can await: those whose result no command of the user takes.</summary>
    public IEnumerable<IMethodSymbol> Effects =>
        from method in MachineLevels.MembersOf(Machine).OfType<IMethodSymbol>()
        let mark = SymbolNames.FindAttribute(method, KnownNames.EffectAttribute)
        where mark is not null && SymbolNames.NamedArgument<string?>(mark, "Result", null) is null
        select method;

    public static bool IsWorkflow(ISymbol method) => SymbolNames.HasAttribute(method, KnownNames.WorkflowAttribute);

    public static IEnumerable<IMethodSymbol> MethodsOf(INamedTypeSymbol type) => type.GetMembers().OfType<IMethodSymbol>().Where(IsWorkflow);

    public static IEnumerable<(string Name, ITypeSymbol Type)> SignalsOf(ITypeSymbol machine) =>
        from attribute in DeclaredAttributes.OfMachine(machine, KnownNames.AwaitsAttribute)
        let type = attribute.AttributeClass!.TypeArguments[0].WithNullableAnnotation(NullableAnnotation.NotAnnotated)
        select (SymbolNames.NamedArgument(attribute, "Name", type.Name), type);

    public static bool IsTask(ITypeSymbol? type) =>
        type is not null && (SymbolNames.Is(type, KnownNames.WorkflowTask) || SymbolNames.Is(type, KnownNames.WorkflowTaskOfT));

    public static bool IsContext(ITypeSymbol type) =>
        SymbolNames.Is(type, KnownNames.WorkflowContextOfT) || SymbolNames.Is(type, KnownNames.WorkflowContext);

    public static bool IsRetired(IMethodSymbol method) => Option(method, "Retired", false);

    public static bool AcceptsUncomparedArguments(IMethodSymbol method) => Option(method, "AcceptsUncomparedArguments", false);

    public static string[] ContinuedBy(IMethodSymbol method) =>
        Option(method, "Continues", "").Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);

    public static IParameterSymbol[] InputOf(IMethodSymbol method) => [.. method.Parameters.Where(parameter => !IsContext(parameter.Type))];

    /// <summary>The type argument of a task or a result; null if it has none.</summary>
    public static ITypeSymbol? ValueOf(ITypeSymbol task) => (task as INamedTypeSymbol)?.TypeArguments.FirstOrDefault();

    /// <summary>A step's name as part of an identifier. Stored members and commands are named by it.</summary>
    public static string IdOf(string step) => GeneratedCommands.IdOfStep(step);

    /// <summary>The command that brings the outcome of a step, such as <c>effect Charge</c>.</summary>
    public static string CommandOf(string step) => GeneratedCommands.StepPrefix + IdOf(step);

    /// <summary>The parameter under whose name an argument is stored: the current method's, also if that was renamed.</summary>
    public IParameterSymbol StoredAs(IParameterSymbol parameter) => Methods.SelectMany(InputOf).First(one => one.Name == parameter.Name
        || DeclaredAttributes.On(one, KnownNames.RenamedFromAttribute)
            .Any(mark => Equals(mark.ConstructorArguments.FirstOrDefault().Value, parameter.Name)));

    /// <summary>Nothing is generated for a workflow that has any.</summary>
    public IEnumerable<(ISymbol At, string Problem)> FindProblems()
    {
        (ISymbol At, string? Problem)[] all =
        [
            (Current, FindProblemOfMachine()),
            .. Methods.Select(method => (method, FindProblem(method) ?? FindProblemOfOptions(method))),
            .. Methods.SelectMany(InputOf).Select(parameter => (parameter, FindProblem(parameter))),
            .. Signals.Select(signal => (Current, FindProblem(signal))),
            .. Interaction.FindProblems(FindProblem),
            .. Effects.Select(effect => (effect, FindProblem($"the value of the effect {effect.Name}", ValueOf(effect.ReturnType)))),
            .. Machine.GetMembers().Where(TakesAName).Select(member => (member, $"its class needs the name '{member.Name}'; rename that member")),
        ];
        return all.Where(one => one.Problem is not null).Select(one => (one.At, one.Problem!));
    }

    private static T Option<T>(IMethodSymbol method, string name, T absent) =>
        SymbolNames.NamedArgument(SymbolNames.FindAttribute(method, KnownNames.WorkflowAttribute)!, name, absent);

    private static bool AreSame(ITypeSymbol? one, ITypeSymbol? other) => SymbolEqualityComparer.Default.Equals(one, other);

    private static string? FindProblemOfOptions(IMethodSymbol method)
    {
        if (ContinuedBy(method).FirstOrDefault(code => code != "*" && !(code.Length is >= 4 and <= 16 && code.All(Uri.IsHexDigit))) is { } wrong)
        {
            return $"Continues has '{wrong}'; write the hashes that the refused deploy names, or *";
        }

        return Durations.FindFaultOfDelay("KeepFor", Option<string?>(method, "KeepFor", null))
            ?? Durations.FindFaultOfDelay("KeepEarlySignalsFor", Option<string?>(method, "KeepEarlySignalsFor", null));
    }

    /// <summary>A static method, such as an effect, is only an overload of the generated one.</summary>
    private bool TakesAName(ISymbol member) => member is not IMethodSymbol { IsStatic: true }
        && !SymbolNames.HasAttribute(member, KnownNames.GeneratedCode)
        && (PublicNames.Concat(Interaction.Names).Contains(member.Name)
            || member.Name == "Start" + Name || member.Name is "_workflow" or "_result");

    private string? FindProblemOfMachine() => SymbolNames.FindAttribute(Machine, KnownNames.StateMachineAttribute) switch
    {
        null when Machine.IsAbstract => "a workflow belongs to one machine; move the method to the class with [StateMachine]",
        null => "its class is no state machine; mark the class with [StateMachine]",
        var mark when SymbolNames.NamedArgument(mark, "Scope", 0) != 0 => "each key is one instance; remove Scope from its class",
        var mark when SymbolNames.NamedArgument(mark, "Version", 1) != 1 => "it is versioned by its code; remove Version from its class",
        _ when SnapshotShape.MethodsOf(Machine).Any() => "a custom snapshot would leave out its history; remove ISnapshotState from its class",
        _ when !SymbolNames.IsVisibleIn(_types.Compilation, Machine) => "its class is private; make that internal or public",
        _ when Methods.Count(method => !IsRetired(method)) != 1 =>
            "a class has one current workflow; mark its earlier forms with Retired = true, and give other workflows classes of their own",
        _ => null,
    };

    private string? FindProblem(IMethodSymbol method) => method switch
    {
        { IsStatic: false } => "it is replayed, and must not reach the state; make it static",
        { IsPartialDefinition: true } => "it is a partial method; write it in one piece, in any part of the class",
        _ when !method.IsAsync || method.Arity > 0 || !IsTask(method.ReturnType) => "declare it as async WorkflowTask or async WorkflowTask<T>",
        _ when method.Parameters.Count(one => IsContext(one.Type) && AreSame(ValueOf(one.Type) ?? Machine, Machine)) != 1 =>
            $"it must take one WorkflowContext<{Machine.Name}>",
        _ when IsRetired(method) && Methods.Count(other => other.Name == method.Name) > 1 => "give a retired method a name of its own",
        _ when !AreSame(ValueOf(method.ReturnType), Result) => $"a retired method must return what {Current.Name} does",
        _ => FindProblem("its result", ValueOf(method.ReturnType)),
    };

    private string? FindProblem(IParameterSymbol parameter) => AreSame(parameter.Type, StoredAs(parameter).Type)
        ? FindProblem($"'{parameter.Name}'", parameter.Type)
        : $"'{parameter.Name}' has another type in {StoredAs(parameter).ContainingSymbol.Name}; give both one type, or different names";

    private string? FindProblem((string Name, ITypeSymbol Type) signal)
    {
        if (!SyntaxFacts.IsValidIdentifier(signal.Name) || Signals.Count(other => other.Name == signal.Name || AreSame(other.Type, signal.Type)) > 1)
        {
            return $"the signal {signal.Type.Name} needs one [Awaits], with a Name of its own that could be a class's";
        }

        return FindProblem($"the signal {signal.Name}", signal.Type);
    }

    private string? FindProblem(string subject, ITypeSymbol? type) => type switch
    {
        null => null,
        _ when (_types.FindProblem(type, inState: true) ?? _types.FindProblem(type, inState: false)) is { } why =>
            $"{subject} cannot be stored: {why}",
        _ when !_types.IsVisibleToCallers(type) => $"{subject} has a private type; make that internal or public",
        _ => null,
    };
}
