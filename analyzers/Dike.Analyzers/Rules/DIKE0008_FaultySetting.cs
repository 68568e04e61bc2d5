using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>An option or attribute with a typing error would silently say nothing.</summary>
internal static class DIKE0008_FaultySetting
{
    public const string Id = "DIKE0008";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Setting of the determinism check is faulty",
        "{0} has no effect with '{1}': {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "An option in .editorconfig cannot be read, or an attribute of the assembly names nothing. The check goes on as if it were not there.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(INamedTypeSymbol machine, SyntaxTree file, CheckOptions options) => options.Problems.Select(problem =>
        Diagnostic.Create(Descriptor, machine.Locations.First(part => part.SourceTree == file), $"{problem.Key} in .editorconfig", problem.Value, problem.Advice));

    public static IEnumerable<Diagnostic> Check(SemanticModel file) =>
        from attribute in file.Compilation.Assembly.GetAttributes()
        where attribute.ApplicationSyntaxReference?.SyntaxTree == file.SyntaxTree
        let id = Declarations.RowOf(attribute)?.DocumentationId ?? ""
        where id.Length > 0 && !(DocumentationIds.IsWellFormed(id) && DocumentationIds.Resolve(id, file.Compilation).Any(symbol => DocumentationIds.Of(symbol).Contains(id)))

        // A file of attributes may be shared with projects that lack the library of a well-formed id.
        select Diagnostic.Create(
            Descriptor,
            attribute.ApplicationSyntaxReference!.GetSyntax().GetLocation(),
            DocumentationIds.IsWellFormed(id) ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error,
            additionalLocations: null,
            properties: null,
            attribute.AttributeClass!.Name,
            id,
            "nothing has that documentation id; write one such as T:Shop.Tax or M:Shop.Tax.Of(*)");
}
