using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>Routes and tools validate only the method that their caller names, so a procedure would let a value pass the rules of a step.</summary>
internal static class DIKE0165_ValidationBypassed
{
    public const string Id = "DIKE0165";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Procedure bypasses a validation attribute",
        "'{0}' passes '{1}' to '{2}', whose [{3}] is not checked in a procedure; put that attribute on '{1}' too",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Validation attributes run before a call is sent, and only those of the procedure itself.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(SemanticModel model, CancellationToken cancellation) =>
        from declaration in model.SyntaxTree.GetRoot(cancellation).DescendantNodes().OfType<MethodDeclarationSyntax>()
        let procedure = model.GetDeclaredSymbol(declaration, cancellation)
        where procedure is { PartialImplementationPart: null } && TakesCallers(procedure)
        from parameter in procedure.Parameters.Where(parameter => !ProcedureShapes.IsContext(parameter))
        from target in TargetsOf(parameter, model.Compilation, new(SymbolEqualityComparer.Default), cancellation)
        from rule in RulesOf(target).Except(RulesOf(parameter))
        group target by (Procedure: procedure.Name, Parameter: parameter.Name, Place: parameter.Locations[0], Rule: rule) into missing
        select Diagnostic.Create(
            Descriptor, missing.Key.Place, missing.Key.Procedure, missing.Key.Parameter, missing.First().ContainingSymbol.Name, missing.Key.Rule);

    private static bool TakesCallers(IMethodSymbol method) =>
        SymbolNames.FindAttribute(method, KnownNames.ProcedureAttribute) is { } mark && !SymbolNames.NamedArgument(mark, "Internal", false);

    private static IEnumerable<string> RulesOf(IParameterSymbol parameter) =>
        parameter.GetAttributes().Where(RuleNotes.IsRule).Select(rule => rule.AttributeClass!.Name.Replace("Attribute", ""));

    /// <summary>The parameters of commands and queries that get the value as it is, also through helpers.</summary>
    private static IEnumerable<IParameterSymbol> TargetsOf(
        IParameterSymbol parameter, Compilation project, HashSet<ISymbol> followed, CancellationToken cancellation)
    {
        if (!followed.Add(parameter))
        {
            return [];
        }

        return from reference in parameter.ContainingSymbol.DeclaringSyntaxReferences
               where project.ContainsSyntaxTree(reference.SyntaxTree)
               let body = project.GetSemanticModel(reference.SyntaxTree).GetOperation(reference.GetSyntax(cancellation), cancellation)
               from argument in body.Descendants().OfType<IArgumentOperation>()
               where argument.Parameter is not null && IsValueOf(parameter, argument.Value)
               from target in Follow(argument.Parameter!.OriginalDefinition)
               select target;

        IEnumerable<IParameterSymbol> Follow(IParameterSymbol taker) => taker.ContainingSymbol switch
        {
            IMethodSymbol step when UseShape.Of(step) is { Kind: ProcedureUseKind.Method } use => DeclarationsOf(taker, use.Machine),
            IMethodSymbol helper when ProcedureShapes.IsHelper(helper) => TargetsOf(taker, project, followed, cancellation),
            _ => [],
        };
    }

    private static bool IsValueOf(IParameterSymbol parameter, IOperation value) => value switch
    {
        IConversionOperation conversion => IsValueOf(parameter, conversion.Operand),
        IParameterReferenceOperation reference => SymbolEqualityComparer.Default.Equals(reference.Parameter, parameter),
        _ => false,
    };

    /// <summary>The handler's own parameter for one of its generated method.</summary>
    private static IEnumerable<IParameterSymbol> DeclarationsOf(IParameterSymbol generated, INamedTypeSymbol? machine)
    {
        for (; machine is not null; machine = machine.BaseType)
        {
            IEnumerable<IMethodSymbol> handlers = machine.GetMembers(generated.ContainingSymbol.Name).OfType<IMethodSymbol>()
                .Where(method => DeclaredAttributes.HandlerMarkOn(method) is not null);
            foreach (IParameterSymbol declared in handlers.SelectMany(method => method.Parameters).Where(one => one.Name == generated.Name))
            {
                yield return declared;
            }
        }
    }
}
