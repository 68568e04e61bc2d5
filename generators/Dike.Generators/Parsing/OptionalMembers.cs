using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>
/// Finds the members that a C# caller can omit, and that then have the value from <see cref="AddedMembers"/>. A migration also makes up values
/// for other members, which <c>dike call</c> must not send.
/// </summary>
internal static class OptionalMembers
{
    public static bool Has(ObjectShape shape, int index, TypeClassifier types, ConstructorCalls calls)
    {
        ObjectMember member = shape.Members[index];
        if (member.IsRequired || shape.Members.Any(other => other.RunsCode || ObjectShapes.HasForeignSetter(other)))
        {
            return false;
        }

        INamedTypeSymbol type = shape.Constructor.ContainingType;
        InitialModel initial = AddedMembers.ValueOf(shape, index, types, calls);
        if (member.Field is null || member.Symbol is IFieldSymbol { IsImplicitlyDeclared: true, AssociatedSymbol: null })
        {
            // What a constructor in another project does with its parameters cannot be seen.
            return initial.MakesOwner && type.InstanceConstructors.All(one => one.Parameters.IsEmpty);
        }

        IParameterSymbol? parameter = shape.Constructor.Parameters.ElementAtOrDefault(shape.ConstructorMembers.IndexOf(index));
        string[] made = new AbsentMembers(member, new PlainValues(member.Type, types), calls).ValuesOf(shape, parameter);
        return (made.Length == 1 || type.InstanceConstructors.All(one => one.IsImplicitlyDeclared))
            && (initial.Code != SchemaNote.Empty || made.Contains(PlainValues.Empty))
            && !MachineLevels.Of(type).SelectMany(level => level.InstanceConstructors).Any(CallsOwnMethod);
    }

    /// <summary>Such a method may set any member.</summary>
    private static bool CallsOwnMethod(IMethodSymbol constructor) => ConstructorCalls.DeclarationOf(constructor) is ConstructorDeclarationSyntax code
        && code.DescendantNodes().Any(node => node
            is ThisExpressionSyntax { Parent: not MemberAccessExpressionSyntax }
            or InvocationExpressionSyntax { Expression: SimpleNameSyntax { Identifier.ValueText: not "nameof" } }
            or InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Expression: InstanceExpressionSyntax } });
}
