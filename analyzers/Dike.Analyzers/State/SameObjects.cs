using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Faults;
using Dike.Analyzers.Libraries;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>
/// Finds comparisons by identity between two members of the state. Only an object that cannot change may be in both, or one of a static member, and only until a restore. Within one member it is nearly always
/// a search for what was just taken from there, which a restore does not disturb.
/// </summary>
internal static class SameObjects
{
    /// <summary>Through how many records, one inside the other, a part is looked for that goes by identity.</summary>
    private const int RecordDepth = 3;

    private const string Advice = "compare their contents, or an id";

    private static readonly HashSet<string> Searching = ["Contains", "ContainsKey", "ContainsValue", "TryGetValue", "GetValueOrDefault", "TryAdd", "IndexOf", "IndexOfValue", "LastIndexOf", "Remove"];
    private static readonly HashSet<string> Matching =
        ["Except", "Intersect", "Union", "SequenceEqual", "ExceptWith", "IntersectWith", "UnionWith", "SymmetricExceptWith", "Overlaps", "SetEquals", "IsSubsetOf", "IsSupersetOf"];

    public static void Add(IOperation operation, BodyCollector body)
    {
        switch (operation.Kind)
        {
            case OperationKind.Binary when operation is IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals } test:
                if (test.OperatorMethod is null ? test.LeftOperand.Type is { IsReferenceType: true, SpecialType: not SpecialType.System_String } : IsEqualByParts(test.OperatorMethod.ContainingType))
                {
                    Compare(test, test.LeftOperand, test.RightOperand, body);
                }

                break;
            case OperationKind.Invocation when operation is IInvocationOperation call && call.Given("IEqualityComparer") is null:
                AddCall(call, body);
                break;
            case OperationKind.PropertyReference when operation is IPropertyReferenceOperation { Arguments.Length: 1 } entry
                && entry.Arguments[0] is { Parameter.OriginalDefinition.Type: ITypeParameterSymbol, Value: var key } && entry.Property.IsOfFramework() && !IsSorted(entry.Instance) && IsEqualByIdentity(key.Type)
                && !MayHaveComparer(entry.Instance, key.Type, body):
                Compare(entry, key, body.Aliases.Of(entry.Instance).Enter(key.Type), body);
                break;
        }
    }

    /// <summary>Whether values of the type are equal by the identity of an array. An empty one may be the one that all share, as it is behind a restore, or another.</summary>
    public static bool MayBeSharedIfEmpty(ITypeSymbol? type) => type is IArrayTypeSymbol || IsImmutableArray(type) || type.Is("System.Collections.Generic.IReadOnlyList`1")
        || type.Is("System.ReadOnlyMemory`1") || type.Is("System.Memory`1");

    /// <summary>Whether it is a record or struct without an <c>Equals</c> of its own.</summary>
    public static bool ComparesAllFields(INamedTypeSymbol type) => (type.IsRecord || type.IsValueType) && type.Methods(nameof(Equals)).All(method => method.IsOfFramework() || IsOfCompiler(method));

    private static void AddCall(IInvocationOperation call, BodyCollector body)
    {
        IMethodSymbol method = call.TargetMethod;
        if (method.Name is nameof(Equals) or nameof(ReferenceEquals) && (method.IsOfFramework() || IsOfCompiler(method)) && call.Arguments.Length == (method.IsStatic ? 2 : 1))
        {
            if (method.Name == nameof(ReferenceEquals) || IsEqualByIdentity(call.Subject()!.Unconverted().Type))
            {
                Compare(call, call.Subject()!, call.Arguments.Last().Value, body);
            }
        }
        else if ((Searching.Contains(method.Name) || AddsKey(method)) && method.IsOfFramework() && (method.Name is "ContainsValue" or "IndexOfValue" || !IsSorted(call.Subject()))
            && call.Arguments.FirstOrDefault(argument => argument.Parameter is { RefKind: RefKind.None, OriginalDefinition.Type: ITypeParameterSymbol }) is { Value: var sought }
            && IsEqualByIdentity(sought.Type) && !MayHaveComparer(call.Subject(), sought.Type, body))
        {
            Compare(call, sought, body.Aliases.Of(call.Subject()).Enter(sought.Type), body);
        }
        else if (Matching.Contains(method.Name) && method.IsOfFramework() && !IsSorted(call.Subject()) && FrameworkCalls.KeyOf(method) is { } item && IsEqualByIdentity(item)
            && call.Arguments.FirstOrDefault(argument => argument.Value != call.Subject()) is { Value: var other })
        {
            Compare(call, item, [.. body.Aliases.Of(call.Subject()).Enter(item)], [.. body.Aliases.Of(other).Enter(item)], body);
        }
        else if (method.Name == "Add" && FrameworkCalls.ValueComparedBy(method) is { } kind && IsEqualByIdentity(kind) && MayAddAgain(call))
        {
            Compare(call, kind, body.Aliases.Of(CallAliases.ValueOf(call, 1)), [.. body.Aliases.Of(call.Subject()).Enter(kind)], body);
        }
    }

    /// <summary>Code that takes something out moves the value, and code that asks for a key there has thought of meeting it again.</summary>
    private static bool MayAddAgain(IInvocationOperation add) => !add.Root().Descendants().OfType<IInvocationOperation>().Any(other =>
        other.TargetMethod.Name.StartsWith("Remove", StringComparison.Ordinal) || (Searching.Contains(other.TargetMethod.Name) && other.Subject().Name().IsSame(add.Subject().Name())));

    private static bool AddsKey(IMethodSymbol method) => method.Name == "Add" && method.ContainingType.Name is var name && (name.EndsWith("Set", StringComparison.Ordinal) || name.EndsWith("Dictionary", StringComparison.Ordinal));

    /// <summary>Where a value stands, or has stood until it was taken out.</summary>
    private static Alias[] PlacesOf(IOperation value, BodyCollector body) => body.Aliases.Of(value) is { Length: > 0 } places ? places :
    [
        .. from origin in body.Aliases.Variables.ValuesOf(value).Concat(value.Unconverted() is ILocalReferenceOperation local
               ? body.Aliases.Variables.UsesOf(local.Local, local).Select(use => (use.Parent as IDeclarationExpressionOperation ?? use).Assignment()?.Parent)
               : [])
           where origin is IInvocationOperation call && Mutators.TakesOut(call.TargetMethod)
           from place in body.Aliases.Of(origin.Subject()).Enter(value.Unconverted().Type)
           select place,
    ];

    private static void Compare(IOperation test, IOperation one, IOperation other, BodyCollector body)
    {
        Compare(test, one, PlacesOf(other, body), body);
        CompareWithNew(test, other, PlacesOf(one, body), body);
    }

    private static void Compare(IOperation test, IOperation value, IEnumerable<Alias> others, BodyCollector body)
    {
        Compare(test, value.Unconverted().Type, PlacesOf(value, body), [.. others], body);
        CompareWithNew(test, value, [.. others], body);
    }

    /// <summary>An array that comes with a call is never the stored one, unless both are empty; and whether those are one depends on how they were made, which a restore forgets.</summary>
    private static void CompareWithNew(IOperation test, IOperation value, Alias[] places, BodyCollector body)
    {
        if (places.Length > 0 && places.All(place => place.Root is null && IsPlace(place)) && body.Engine.Types.IsPartOfMachine(body.Member.ContainingType)
            && GoesByArray(value.Unconverted().Type) && body.Aliases.Variables.ValuesOf(value).Any(origin => BringsArray(origin, body)))
        {
            body.Add(Fault.SameObject, Verdict.Warning, Advice, new Step(null, test.Syntax, $"{NameOf(places[0])} and a new value, if their arrays are empty"));
        }
    }

    private static bool BringsArray(IOperation value, BodyCollector body) => value switch
    {
        IParameterReferenceOperation given => body.Engine.Types.IsHandler(given.Parameter.ContainingSymbol),
        IObjectCreationOperation made => made.Arguments.Select(argument => argument.Value).Any(part => (MayBeSharedIfEmpty(part.Type) || GoesByArray(part.Type)) && BringsArray(part.Unconverted(), body)),
        ICollectionExpressionOperation made => !made.Elements.IsEmpty,
        IInvocationOperation { TargetMethod.Name: "ToArray" or "ToImmutableArray" or "Split" } made => made.TargetMethod.IsOfFramework(),
        _ => false,
    };

    private static bool GoesByArray(ITypeSymbol? type, int depth = RecordDepth) => IsImmutableArray(type) || PartsCompared(type, depth).Any(part => MayBeSharedIfEmpty(part) || GoesByArray(part, depth - 1));

    /// <summary>None unless it is a record whose <c>Equals</c> the compiler writes. Of a compiled struct only that tells that it is a record.</summary>
    private static IEnumerable<ITypeSymbol> PartsCompared(ITypeSymbol? type, int depth) =>
        depth > 0 && type?.IsOfFramework() == false && type.Methods(nameof(Equals)).Where(method => !method.IsOfFramework()).ToArray() is { Length: > 0 } own && own.All(IsOfCompiler)
            ? type.Levels().SelectMany(level => level.GetMembers()).Select(StateTypes.StoredIn).OfType<ITypeSymbol>().Where(part => !part.IsSame(type))
            : [];

    public static bool IsOfCompiler(IMethodSymbol method) => method.IsImplicitlyDeclared || SymbolNames.HasAttribute(method, KnownNames.CompilerGenerated);

    /// <summary>Whether the class that has a set or dictionary gives any a comparer for such keys.</summary>
    private static bool MayHaveComparer(IOperation? collection, ITypeSymbol? key, BodyCollector body) =>
        collection?.Unconverted() is IMemberReferenceOperation { Type.Name: not ("StateList" or "StateQueue" or "List" or "Queue" or "Stack") } held
        && held.Member.ContainingType.GetMembers().Where(member => body.Engine.Reads(member) && (member.IsSame(held.Member) || member is IMethodSymbol { MethodKind: MethodKind.Constructor }))
            .SelectMany(member => body.Engine.BodyOf(member)).SelectMany(code => code.Descendants()).Any(made => made.Given("IEqualityComparer")?.Type.Mentions(key) == true);

    private static void Compare(IOperation test, ITypeSymbol? type, Alias[] ones, Alias[] rest, BodyCollector body)
    {
        INamedTypeSymbol owner = body.Member.ContainingType;
        if (ones.Length > 0 && rest.Length > 0 && ones.All(one => rest.All(other => AreApart(one, other)))
            && (ones.Concat(rest).Any(place => place.Root is not null) || !Mutability.CanChange(type)))
        {
            bool isState = body.Engine.Types.IsPartOfMachine(owner) || body.Engine.States.Contains(owner);
            var finding = new Finding(
                Fault.SameObject, Verdict.Error, Advice, [new Step(null, test.Syntax, $"{NameOf(ones[0])} and {NameOf(rest[0])}")]);
            body.Summary.Findings.Add(isState ? finding : finding with { Premise = new Premise(Premise.NameOf(owner)) });
        }
    }

    /// <summary>Two static objects are the same in every process. One of the state that was taken from a static member is not, once it has been restored.</summary>
    private static bool AreApart(Alias one, Alias other) => IsPlace(one) && IsPlace(other) && (one.Root is null || other.Root is null)
        && (MembersOf(one).Zip(MembersOf(other), (first, second) => first.IsSame(second)).Contains(false) || (one.Root ?? other.Root) is not null);

    /// <summary>A restore has its own way with what is transient.</summary>
    private static bool IsPlace(Alias alias) => alias is { Root: null or { IsStatic: true }, IsItself: true } && !MembersOf(alias).Any(member => member.IsTransient());

    private static IEnumerable<ISymbol> MembersOf(Alias alias) => alias.Hops.Select(hop => hop.Member).Prepend(alias.Root).OfType<ISymbol>();

    private static string NameOf(Alias alias) => string.Join(".", MembersOf(alias).Select(member => member.Name).DefaultIfEmpty("this"));

    /// <summary>Such a collection finds its keys by their order.</summary>
    private static bool IsSorted(IOperation? collection) => collection?.Unconverted().Type is { } type && type.IsOfFramework() && type.Name.Contains("Sorted");

    private static bool IsImmutableArray(ITypeSymbol? type) => type.Is("System.Collections.Immutable.ImmutableArray`1");

    /// <summary>An immutable array is equal to itself alone, and so is a record that holds one, or an object without an <c>Equals</c>.</summary>
    private static bool IsEqualByParts(ITypeSymbol? type, int depth = RecordDepth) =>
        IsImmutableArray(type) || HoldsDocument(type, depth)
        || PartsCompared(type, depth).Any(part => MayBeSharedIfEmpty(part) || IsEqualByIdentity(part, depth - 1));

    /// <summary>A <c>JsonElement</c> is equal by its document, and so are the tuples, nullables and plain structs that hold one.</summary>
    private static bool HoldsDocument(ITypeSymbol? type, int depth) => type.Is("System.Text.Json.JsonElement")
        || (depth > 0 && type is INamedTypeSymbol { IsValueType: true } value && ComparesAllFields(value)
            && (value.IsOfFramework() ? value.TypeArguments : value.GetMembers().Select(StateTypes.StoredIn))
                .Any(part => HoldsDocument(part, depth - 1)));

    public static bool IsEqualByIdentity(ITypeSymbol? type, int depth = RecordDepth) => IsEqualByParts(type, depth)
        || (type is { TypeKind: TypeKind.Class, IsAbstract: false } && !type.AllInterfaces.Any(role => role.Is("System.IEquatable`1")) && !type.Methods(nameof(Equals)).Any(method => method.IsOverride));
}
