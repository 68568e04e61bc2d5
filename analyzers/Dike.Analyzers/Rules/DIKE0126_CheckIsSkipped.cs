using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>Only a caller in C# has made its arguments with their constructors. JSON and imported rows become bytes without them.</summary>
internal static class DIKE0126_CheckIsSkipped
{
    public const string Id = "DIKE0126";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Check in an argument's type is skipped",
        "A node does not run {0}, so HTTP callers and imports can pass values that it refuses; check them in the handler",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Dike assigns stored values to an object's fields, and leaves out constructors and setters that could refuse a stored value.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        IEnumerable<IParameterSymbol> parameters = machine.Handlers
            .Where(handler => handler is { Problem: HandlerProblem.None, IsInternal: false, IsQuery: false })
            .SelectMany(handler => handler.WireParameters);
        foreach (IParameterSymbol parameter in parameters)
        {
            foreach (TypeShape shape in SkippedConstructors.Below([parameter.Type], machine.Types))
            {
                if (seen.Add(shape.Type) && FindSkipped(shape, machine.Types) is { } check)
                {
                    yield return Diagnostic.Create(Descriptor, MachineLocation.Of(machine, parameter), check);
                }
            }
        }
    }

    private static string? FindSkipped(TypeShape shape, TypeClassifier types)
    {
        if (shape is not { Form: TypeForm.Object, Object: { } made, Type: INamedTypeSymbol type })
        {
            return null;
        }

        IMethodSymbol? running = SkippedConstructors.Always(made, types) ? null : made.Constructor;
        if (type.InstanceConstructors.Any(one => !SymbolEqualityComparer.Default.Equals(one, running) && TakesMembers(one, made) && Throws(one)))
        {
            return $"the constructor of '{type.Name}'";
        }

        for (int index = 0; index < made.Members.Length; index++)
        {
            bool mayRun = running is not null && (made.InitializerMembers.Contains(index) || made.ConstructorMembers.Contains(index));
            if (!mayRun && made.Members[index].Symbol is IPropertySymbol { SetMethod: { } setter } property && Throws(setter))
            {
                return $"the setter of '{type.Name}.{property.Name}'";
            }
        }

        return null;
    }

    /// <summary>A constructor that takes something else, such as a text to parse, checks that and not the stored values.</summary>
    private static bool TakesMembers(IMethodSymbol constructor, ObjectShape made) => !constructor.Parameters.IsEmpty && constructor.Parameters.All(
        parameter => made.Members.Any(member => member.Name.TrimStart('_').Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)));

    /// <summary>Checks for null are left out, because Dike makes those itself.</summary>
    private static bool Throws(IMethodSymbol code) => code.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax())
        .Where(syntax => syntax is not TypeDeclarationSyntax)
        .SelectMany(syntax => syntax.DescendantNodes())
        .Any(node => node switch
        {
            ThrowStatementSyntax or ThrowExpressionSyntax => !node.ToString().Contains(nameof(ArgumentNullException)),
            IdentifierNameSyntax { Identifier.ValueText: var name } => name.StartsWith("ThrowIf", StringComparison.Ordinal) && name != "ThrowIfNull",
            _ => false,
        });
}
