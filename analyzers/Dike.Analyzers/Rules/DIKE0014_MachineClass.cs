using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>The runtime makes one instance of a machine per key, from nothing: the class must allow it.</summary>
internal static class DIKE0014_MachineClass
{
    public const string Id = "DIKE0014";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State machine class not supported",
        "State machine '{0}' is not supported: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A machine is a concrete, non-generic class, made by a constructor without parameters: that is its initial state, equal on every replica. What it derives from is abstract and stands in the same project.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine, MachineNames names)
    {
        if ((machine.Problem == MachineProblem.None ? names.ClientClashOf(machine) : Describe(machine)) is { } fault)
        {
            yield return Diagnostic.Create(Descriptor, MachineLocation.Of(machine), ShapeFix.Of(EditOf(machine)), machine.Type.Name, fault);
        }
    }

    private static ShapeEdit EditOf(MachineShape machine) => machine.Problem switch
    {
        MachineProblem.Static => ShapeEdit.RemoveStatic,
        MachineProblem.Abstract => ShapeEdit.RemoveAbstract,
        MachineProblem.Struct => ShapeEdit.MakeClass,
        MachineProblem.NoEmptyConstructor when machine.Type.InstanceConstructors.All(constructor =>
            constructor.Parameters.Length > 0 && constructor.DeclaringSyntaxReferences.All(part => part.GetSyntax() is not Microsoft.CodeAnalysis.CSharp.Syntax.TypeDeclarationSyntax)) => ShapeEdit.AddConstructor,
        _ => ShapeEdit.None,
    };

    private static string? Describe(MachineShape machine) => machine.Problem switch
    {
        MachineProblem.Struct => "it is a struct, and a machine is one object with one state; make it a class",
        MachineProblem.Generic => "it is generic, or nested in a generic type, and a kind of machine has one state shape; write a class per type",
        MachineProblem.FileLocal => "it is local to its file, and the generated part is in another one; make it internal",
        MachineProblem.Static => "it is static, so it has no state; remove 'static'",
        MachineProblem.Abstract => "it is abstract, and the runtime has to make instances; remove 'abstract'",
        MachineProblem.HasBaseClass => machine.BaseProblem,
        MachineProblem.NoEmptyConstructor =>
            "it has no constructor without parameters, or has required members; that constructor makes the initial state"
            + ServiceAdvice.ForConstructorsOf(machine),
        MachineProblem.HiddenState => "parameters of a primary constructor would be hidden state; use a constructor without parameters"
            + ServiceAdvice.ForConstructorsOf(machine),
        MachineProblem.ReservedName => $"it or a member of it is named {KnownNames.PrivateClass}, as a class is that is generated into it; rename that",
        MachineProblem.OnRestoredTaken => $"{KnownNames.OnRestored} names the method that is called on it after a restore; make that an instance method which is no handler, or rename it",
        MachineProblem.SeveralSnapshots => $"it implements {InterfacesOf(machine)}, and a machine has one state; put everything into one snapshot",
        MachineProblem.WireName => $"'{machine.WireName}' is no wire name; use 1 to {WireNames.LongestName} letters, digits, '-', '_' and '.'",
        MachineProblem.ClientName => $"'{machine.ClientName}' is no identifier; change ClientName",
        MachineProblem.ClientNameTaken => $"a type '{machine.TakenName}' exists already; set ClientName to another name",
        MachineProblem.Version => $"Version {machine.Version} and MinVersion {machine.MinVersion} must be 1 or more, MinVersion not above Version",
        MachineProblem.None or MachineProblem.NotPartial or MachineProblem.StateType or MachineProblem.SnapshotType => null,
    };

    private static string InterfacesOf(MachineShape machine) =>
        string.Join(" and ", machine.Snapshots.Select(snapshot => $"ISnapshotState<{snapshot.Type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat)}>"));
}
