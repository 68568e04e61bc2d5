using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Contracts;

/// <summary>What the results of one body depend on although it stands in no body, but in declarations; as texts for a hash.</summary>
/// <param name="body">What it does.</param>
/// <param name="callee">With which type arguments.</param>
/// <param name="data">The types that the machine writes: the contract has their members.</param>
/// <param name="engine">The engine.</param>
internal sealed class DeclaredFacts(MemberSummary body, Callee callee, HashSet<ISymbol> data, DeterminismEngine engine)
{
    /// <summary>A generic record can contain ever larger ones.</summary>
    private const int MostSteps = 1024;

    private readonly IOperation[] _code = [.. engine.BodyOf(callee.Member).SelectMany(code => code.DescendantsAndSelf())];

    private IEnumerable<IInvocationOperation> Calls => _code.OfType<IInvocationOperation>();

    public IEnumerable<string> All() => [.. Thrown(), .. Printed(), .. Serialized(), .. Compared(), .. Listed(), .. Numbers(), .. LeftBare()];

    private static bool IsException(ITypeSymbol type) => type.Levels().Any(level => level.Is("System.Exception"));

    private static bool IsIn(SyntaxNode[] places, SyntaxNode? site) => site is not null && Array.Exists(places, place => place.Contains(site));

    private static string Spell((ITypeSymbol Type, ISymbol[] Members) found) =>
        found.Type.Name + string.Concat(found.Members.Select(member => FormattableString.Invariant($" {member.Name}{(member as IFieldSymbol)?.ConstantValue}")));

    /// <summary>As they are declared; but the compiler lists those of a partial class in the order of its files, which differs between builds.</summary>
    private static ISymbol[] MembersOf(ITypeSymbol type) =>
    [
        .. type.Levels().SelectMany(level => level.DeclaringSyntaxReferences.Length > 1 ? CodeTrace.InOrder(level.GetMembers()) : level.GetMembers())
            .Where(member => member is IFieldSymbol or IPropertySymbol && member.IsStatic == (type.TypeKind == TypeKind.Enum)),
    ];

    private static ISymbol[] PublicOf(ITypeSymbol type) => Array.FindAll(MembersOf(type), member => member.DeclaredAccessibility == Accessibility.Public);

    private static bool IsComposed(ITypeSymbol type) => type.IsTupleType || type.IsAnonymousType || (type.IsOfFramework() && type.Name is "Nullable" or "KeyValuePair" or "Tuple");

    /// <summary>The full name of an exception's type is the result of the command that throws it.</summary>
    private IEnumerable<string> Thrown() =>
        from type in body.Edges.Where(edge => edge.Call is IObjectCreationOperation).Select(edge => edge.Target.ContainingType).Concat(Asked(Behaviour.Create, []))
        where IsException(type)
        select type.ToDisplayString();

    /// <summary>The text that the compiler writes for a record has the names of its members, also of one that was appended and never set.</summary>
    private IEnumerable<string> Printed()
    {
        SyntaxNode[] messages = [.. _code.OfType<IArgumentOperation>().Where(IsMessage).Select(argument => argument.Syntax)];
        IEnumerable<IOperation> values = Calls.Where(call => call.TargetMethod.Name == nameof(ToString)).Select(call => call.Instance).OfType<IOperation>()
            .Concat(_code.OfType<IInterpolationOperation>().Select(hole => hole.Expression)).Where(value => !IsIn(messages, value.Syntax));
        return Within(
            Asked(Behaviour.Format, messages).Concat(values.Select(value => value.Unconverted().Type)),
            IsComposed,
            type => type.TypeKind == TypeKind.Enum || (type.IsRecord && type.Parameterless(nameof(ToString))?.IsImplicitlyDeclared == true) ? PublicOf(type) : null).Select(Spell);

        // Replicas do not compare those.
        static bool IsMessage(IArgumentOperation argument) => argument is { ArgumentKind: ArgumentKind.Explicit, Parameter: { Name: "message", ContainingSymbol: IMethodSymbol method } }
            && (method.MethodKind == MethodKind.Constructor ? IsException(method.ContainingType) : method.Name == "Reject" && method.IsOfFramework());
    }

    private IEnumerable<string> Serialized() => Within(
        Calls.Where(call => call.TargetMethod.ContainingType.Is("System.Text.Json.JsonSerializer")).SelectMany(call => call.TargetMethod.TypeArguments), type => type.IsOfFramework() || type.IsAnonymousType, PublicOf)
        .Select(Spell);

    /// <summary>A record is found by its content, a class is not; and two records are never equal once each has a list of its own.</summary>
    private IEnumerable<string> Compared()
    {
        ITypeSymbol[] asked = [.. Asked(Behaviour.Equate, [.. _code.OfType<IBinaryOperation>().Where(test => test.LeftOperand.IsNull() || test.RightOperand.IsNull()).Select(test => test.Syntax)])];
        return from record in Within(asked, IsComposed, type => type.IsRecord ? Array.FindAll(MembersOf(type), member => member is IFieldSymbol) : null)
               let counted = Array.FindAll(record.Members, Counts)
               where counted.Length > 0 || asked.Contains(record.Type, SymbolEqualityComparer.Default)
               select "equal " + Spell((record.Type, counted));

        // One that may be null, and has no initializer, is so in all that older commands make.
        bool Counts(ISymbol member) => member is IFieldSymbol { Type: var type } field
            && (type.NullableAnnotation != NullableAnnotation.Annotated || ObjectMember.InitializerOf(field.AssociatedSymbol ?? field) is EqualsValueClauseSyntax { Parent: not ParameterSyntax, Value: not LiteralExpressionSyntax })
            && (SameObjects.MayBeSharedIfEmpty(type) || SameObjects.IsEqualByIdentity(type, depth: 0));
    }

    /// <summary>To add a name to an enum changes what <c>GetValues</c>, <c>IsDefined</c> and <c>Parse</c> make of it.</summary>
    private IEnumerable<string> Listed() => Within(
        Calls.Where(call => call.TargetMethod is { IsStatic: true, ContainingType.SpecialType: SpecialType.System_Enum })
            .SelectMany(call => call.TargetMethod.TypeArguments.Concat(call.Descendants().OfType<ITypeOfOperation>().Select(named => named.TypeOperand))),
        _ => false,
        PublicOf).Select(Spell);

    /// <summary>The same tokens divide and overflow in another way.</summary>
    private IEnumerable<string> Numbers() =>
        from member in _code.Select(use => use.Symbol()?.OriginalDefinition)
        where member.TypeOfValue()?.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_Double && member.IsOf(engine.Compilation)
            && !(data.Contains(member.ContainingType) && !member.IsStatic && member.IsStored())
        select $"{member.Name} {member.TypeOfValue()!.Name}";

    /// <summary>A hidden constructor without parameters has no say in what an appended member stands for, so what is made by it may have another value.</summary>
    private IEnumerable<string> LeftBare() =>
        from made in _code.OfType<IObjectCreationOperation>().Select(creation => creation.Constructor)
        where made is { Parameters.IsEmpty: true, DeclaredAccessibility: Accessibility.Private or Accessibility.Protected, ContainingType.InstanceConstructors.Length: > 1 } && data.Contains(made.ContainingType.OriginalDefinition)
        select Spell((made.ContainingType, Array.FindAll(MembersOf(made.ContainingType), member => member is IFieldSymbol)));

    private IEnumerable<ITypeSymbol> Asked(Behaviour behaviour, SyntaxNode[] except) =>
        body.TypeUses.Where(use => use.Behaviour == behaviour && !IsIn(except, use.Step.Site)).Select(use => callee.Resolve(use.Type));

    /// <summary>Each type of the project that is reached, with the members that count.</summary>
    /// <param name="types">Where it begins.</param>
    /// <param name="handsOn">Whether what is done to a value of a type is done to its parts.</param>
    /// <param name="membersOf">Null for a type that does not count.</param>
    private IEnumerable<(ITypeSymbol Type, ISymbol[] Members)> Within(IEnumerable<ITypeSymbol?> types, Func<ITypeSymbol, bool> handsOn, Func<ITypeSymbol, ISymbol[]?> membersOf)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        var open = new Queue<ITypeSymbol>(types.OfType<ITypeSymbol>().Select(callee.Resolve));
        for (int step = 0; open.Count > 0 && step < MostSteps; step++)
        {
            ITypeSymbol type = open.Dequeue();
            IEnumerable<ITypeSymbol> inside = handsOn(type) ? type.Parts() : [];
            if (type is INamedTypeSymbol { IsAnonymousType: false } && type.IsOf(engine.Compilation) && seen.Add(type) && membersOf(type) is { } members)
            {
                inside = members.Select(member => member.TypeOfValue()!);
                yield return (type, members);
            }

            foreach (ITypeSymbol part in inside)
            {
                open.Enqueue(part);
            }
        }
    }
}
