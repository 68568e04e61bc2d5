using Dike.Analyzers.Engine;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>A migration that is ignored would leave stored data with the wrong meaning.</summary>
internal static class DIKE0076_MigrationInvalid
{
    public const string Id = "DIKE0076";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Migration is invalid",
        "The migration of '{0}' is invalid: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "[RenamedFrom], [Migrate] and Removed must each have one clear meaning for stored data.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine) => machine.Problem != MachineProblem.None ? [] :
        from fault in new MigrationParser(machine).Faults.Distinct()
        select Diagnostic.Create(Descriptor, MachineLocation.Of(machine, fault.Symbol), fault.Symbol.Name, fault.Problem);

    /// <summary>The migration methods outside of machines. Projects without machines are searched too, so only likely types are bound.</summary>
    public static Diagnostic[] FindStray(Compilation compilation, KnownTypes types) =>
    [
        .. from type in compilation.Assembly.GlobalNamespace.AllTypes()
           where type.DeclaringSyntaxReferences.Any(part => SeemsToMigrate(part.GetSyntax())) && !types.IsPartOfMachine(type)
           from method in type.GetMembers().Where(KnownTypes.IsMigration)
           select Diagnostic.Create(
               Descriptor,
               method.Locations[0],
               method.Name,
               "it is outside of a state machine. Move it there, and name a nested member with [Migrate(typeof(Item), nameof(Item.Member))]"),
    ];

    private static bool SeemsToMigrate(SyntaxNode type) => type is TypeDeclarationSyntax declared && declared.Members
        .SelectMany(member => member.AttributeLists).SelectMany(list => list.Attributes)
        .Any(attribute => attribute.Name.GetLastToken().ValueText is "Migrate" or "MigrateAttribute");
}
