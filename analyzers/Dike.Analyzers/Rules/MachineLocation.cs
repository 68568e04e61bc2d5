using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>Where a fault of the whole class is shown: at its name, in the part that carries the attribute, which is the part the user wrote.</summary>
internal static class MachineLocation
{
    public static Location Of(MachineShape machine) => Of(machine.Type);

    /// <summary>Where a fault of a member is shown: there, or at the machine's name if a base class has it, because editors show nothing in other files than the machine's.</summary>
    public static Location Of(MachineShape machine, ISymbol member) => Of(machine.Type, member);

    public static Location Of(INamedTypeSymbol machine, ISymbol member) =>
        SymbolEqualityComparer.Default.Equals(member.ContainingType, machine) ? member.Locations[0] : Of(machine);

    /// <summary>Where a fault of a class's attribute is shown: there, or at the machine that inherits it from another project.</summary>
    public static Location Of(MachineShape machine, AttributeData attribute) =>
        attribute.ApplicationSyntaxReference is { } syntax && machine.Types.Compilation.ContainsSyntaxTree(syntax.SyntaxTree)
            ? syntax.GetSyntax().GetLocation()
            : Of(machine);

    private static Location Of(INamedTypeSymbol machine)
    {
        AttributeData? attribute = SymbolNames.FindAttribute(machine, KnownNames.StateMachineAttribute);
        TypeDeclarationSyntax? declaration = attribute?.ApplicationSyntaxReference?.GetSyntax().FirstAncestorOrSelf<TypeDeclarationSyntax>();
        return declaration?.Identifier.GetLocation() ?? machine.Locations[0];
    }
}
