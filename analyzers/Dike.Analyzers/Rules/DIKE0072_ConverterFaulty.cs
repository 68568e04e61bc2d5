using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>The generator leaves a faulty converter out, and its types would be refused without a word of it, or written in another way than their author means.</summary>
internal static class DIKE0072_ConverterFaulty
{
    public const string Id = "DIKE0072";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Converter cannot be used",
        "'{0}' cannot be used as a converter: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A converter is a class of the machines' project that generated code can name, and the only one for a type that has no codec of its own.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(Converters converters, SyntaxTree file) =>
        from fault in converters.Faults
        where fault.Attribute.ApplicationSyntaxReference?.SyntaxTree == file
        select Diagnostic.Create(Descriptor, fault.Attribute.ApplicationSyntaxReference!.GetSyntax().GetLocation(), fault.Converter.Name, fault.Problem);
}
