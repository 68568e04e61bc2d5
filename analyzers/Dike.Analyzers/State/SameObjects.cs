using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>
/// Finds comparisons by identity between two members of the state. Only an object that cannot change may be in both, and only until a restore. Within one member it is nearly always
/// a search for what was just taken from there, which a restore does not disturb.
/// </summary>
internal static class SameObjects
{
    private static readonly HashSet<string> Searching = ["Contains", "ContainsKey", "ContainsValue", "TryGetValue", "IndexOf", "LastIndexOf", "Remove"];

    public static void Add(IOperation operation, BodyCollector body)
    {
        switch (operation.Kind)
        {
            case OperationKind.Binary when operation is IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals } test:
                if (test.OperatorMethod is null ? test.LeftOperand.Type is { IsReferenceType: true, SpecialType: not SpecialType.System_String } : IsImmutableArray(test.OperatorMethod.ContainingType))
                {
                    Compare(test, test.LeftOperand, body.Aliases.Of(test.RightOperand), body);
                }

                break;
            case OperationKind.Invocation when operation is IInvocationOperation call && call.Given("IEqualityComparer") is null:
                AddCall(call, body);
                break;
        }
    }

    private static void AddCall(IInvocationOperation call, BodyCollector body)
    {
        IMethodSymbol method = call.TargetMethod;
        if (method.Name is nameof(Equals) or nameof(ReferenceEquals) && method.IsOfFramework() && call.Arguments.Length == (method.IsStatic ? 2 : 1))
        {
            if (method.Name == nameof(ReferenceEquals) || IsEqualByIdentity(call.Subject()!.Unconverted().Type))
            {
                Compare(call, call.Subject()!, body.Aliases.Of(call.Arguments.Last().Value), body);
            }
        }
        else if (Searching.Contains(method.Name) && method.IsOfFramework()
            && call.Arguments.FirstOrDefault(argument => argument.Parameter is { RefKind: RefKind.None, OriginalDefinition.Type: ITypeParameterSymbol }) is { Value: var sought }
            && IsEqualByIdentity(sought.Type))
        {
            Compare(call, sought, body.Aliases.Of(call.Subject()).Enter(sought.Type), body);
        }
    }

    private static void Compare(IOperation test, IOperation value, IEnumerable<Alias> others, BodyCollector body)
    {
        (ISymbol?[] ones, ISymbol?[] rest) = ([.. body.Aliases.Of(value).Select(MemberOf)], [.. others.Select(MemberOf)]);
        INamedTypeSymbol owner = body.Member.ContainingType;
        if (ones.Length > 0 && rest.Length > 0 && ones.All(one => one is not null && rest.All(other => other is not null && !other.IsSame(one)))
            && !Mutability.CanChange(value.Unconverted().Type) && (body.Engine.Types.IsPartOfMachine(owner) || body.Engine.States.Contains(owner)))
        {
            body.Add(Fault.SameObject, Verdict.Warning, "compare their contents, or an id", new Step(null, test.Syntax, $"{ones[0]!.Name} and {rest[0]!.Name}"));
        }
    }

    /// <summary>The member of <c>this</c> in which the value itself lies; null if it may lie elsewhere, or a restore has its own way with it.</summary>
    private static ISymbol? MemberOf(Alias alias) =>
        alias is { Root: null, IsItself: true, Hops.IsEmpty: false } && !alias.Hops.Any(hop => hop.Member?.IsTransient() == true) ? alias.Hops[0].Member : null;

    private static bool IsImmutableArray(ITypeSymbol? type) => type.Is("System.Collections.Immutable.ImmutableArray`1");

    private static bool IsEqualByIdentity(ITypeSymbol? type) => IsImmutableArray(type)
        || (type is { TypeKind: TypeKind.Class, IsAbstract: false } && !type.AllInterfaces.Any(role => role.Is("System.IEquatable`1")) && !type.Methods(nameof(Equals)).Any(method => method.IsOverride));
}
