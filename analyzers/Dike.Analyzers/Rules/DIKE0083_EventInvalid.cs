using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0083_EventInvalid
{
    public const string Id = "DIKE0083";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Event is invalid",
        "'{0}' cannot be published: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A machine declares each type of event once, with [Publishes<T>]. The type is serializable and has a unique name.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>The compiler reports a type that does not exist.</summary>
    public static IEnumerable<Diagnostic> Check(MachineShape machine) =>
        from declared in machine.Events
        where declared.Problem is not null && declared.Type.TypeKind != TypeKind.Error
        let location = MachineLocation.Of(machine, declared.Attribute)
        let path = FaultPath.Of(declared.Type.Name, declared.Type, inState: false, machine.Types)
        select Diagnostic.Create(Descriptor, location, NameOf(declared.Type), path.Contains('.') ? $"{path}: {declared.Problem}" : declared.Problem);

    /// <summary>Only in the instance members of a machine: any other code may run for several machines.</summary>
    public static IEnumerable<Diagnostic> CheckCalls(SemanticModel model, KnownTypes types, CancellationToken cancellation) =>
        from syntax in model.SyntaxTree.GetRoot(cancellation).DescendantNodes().OfType<InvocationExpressionSyntax>()
        where syntax.Expression is MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Publish" }
        let member = model.GetDeclaredSymbol(syntax.FirstAncestorOrSelf<MemberDeclarationSyntax>() ?? (SyntaxNode)syntax, cancellation)
        where member is { IsStatic: false, ContainingType: { } machine } && types.MachineAttribute(machine) is not null
        let type = PublishedBy(model.GetOperation(syntax, cancellation))
        where type is { TypeKind: not (TypeKind.Error or TypeKind.TypeParameter or TypeKind.Dynamic) }
            && !EventShape.DeclaredBy(member.ContainingType).Any(declared => MayBe(type, declared.Type, model.Compilation))
        select Diagnostic.Create(
            Descriptor, syntax.GetLocation(), NameOf(type), $"it is not declared; add [Publishes<{NameOf(type)}>] to '{member.ContainingType.Name}'");

    private static ITypeSymbol? PublishedBy(IOperation? operation) =>
        operation is IInvocationOperation { Arguments.Length: 1 } call && EventShape.IsPublish(call.TargetMethod)
            ? (call.Arguments[0].Value is IConversionOperation { IsImplicit: true } boxed ? boxed.Operand : call.Arguments[0].Value).Type
            : null;

    private static bool MayBe(ITypeSymbol type, ITypeSymbol declared, Compilation compilation) =>
        compilation.ClassifyConversion(type, declared) is { Exists: true, IsUserDefined: false, IsEnumeration: false }
        || type.Parts().Any(part => part is ITypeParameterSymbol);

    private static string NameOf(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
}
