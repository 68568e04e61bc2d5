using Dike.Analyzers.Engine;
using Dike.Analyzers.Proofs;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0064_CouldBeProven
{
    public const string Id = "DIKE0064";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Command could be marked as proven",
        "The whole state is exported behind each '{0}', which can be proven not to need it; if the state grows large, mark the command with Proven = true",
        RuleCategory.State,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "A node checks some states behind every command that is not marked as proven, which takes as long as the state is large.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>Not where the author has decided, either way; for a command of a base class, whose mark would count for all heirs; or for a state without collections, which stays small.</summary>
    public static IEnumerable<Diagnostic> Check(INamedTypeSymbol machine, SyntaxTree file, DeterminismEngine engine)
    {
        MachineShape shape = MachineShape.Of(machine, engine.Types.MachineAttribute(machine)!, engine.Compilation);
        bool IsOpen(HandlerShape handler) => handler.Method.ContainingType.IsSame(machine) && AttributeOf(handler) is { } own
            && own.ApplicationSyntaxReference?.SyntaxTree == file && !own.NamedArguments.Any(said => said.Key == "Proven");
        return shape.Problem == MachineProblem.None && !HasSubclasses(shape)
            && new StateGraph(shape, engine.Compilation).Shapes.Any(part => part.Form is >= TypeForm.RawArray and <= TypeForm.FrozenDictionary)
            ? CommandProofs.Of(shape, IsOpen, engine).Where(proof => proof.Flaw is null)
                .Select(proof => Diagnostic.Create(Descriptor, Location.Create(file, AttributeOf(proof.Handler)!.ApplicationSyntaxReference!.Span), proof.Method.Name))
            : [];
    }

    /// <summary>A mark would take those out of the contract.</summary>
    private static bool HasSubclasses(MachineShape machine) =>
        TypePart.AllOf(machine).Exists(part => !machine.Types.SubclassesOf(part.Shape).IsEmpty);

    /// <summary>That of the shape may be an equal one of another method.</summary>
    private static AttributeData? AttributeOf(HandlerShape handler) => SymbolNames.FindAttribute(handler.Method, KnownNames.CommandAttribute);
}
