using System.Collections.Immutable;
using System.Globalization;
using Dike.Analyzers.Faults;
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
        "'{0}' passes '{1}', or a part of it, to '{2}', whose [{3}] is not checked in a procedure; give that parameter or member the same attribute",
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
        from missing in FindMissing(parameter, CallerValues.RulesOf(parameter), [], model.Compilation, cancellation).Distinct()
        select Diagnostic.Create(Descriptor, parameter.Locations[0], procedure.Name, parameter.Name, missing.Method, missing.Rule);

    private static bool TakesCallers(IMethodSymbol method) =>
        SymbolNames.FindAttribute(method, KnownNames.ProcedureAttribute) is { } mark && !SymbolNames.NamedArgument(mark, "Internal", false);

    /// <summary>The rules of commands and queries that get a caller's value without having checked it, also through helpers.</summary>
    private static IEnumerable<(string Method, string Rule)> FindMissing(
        IParameterSymbol parameter, ImmutableArray<AttributeData> passed, ISymbol[] path, Compilation project, CancellationToken cancellation)
    {
        return from reference in parameter.ContainingSymbol.DeclaringSyntaxReferences
               where project.ContainsSyntaxTree(reference.SyntaxTree) && !path.Contains(parameter, SymbolEqualityComparer.Default)
               let body = project.GetSemanticModel(reference.SyntaxTree).GetOperation(reference.GetSyntax(cancellation), cancellation)
               where body is not null
               let values = new CallerValues(parameter, passed, body)
               from argument in body.Descendants().OfType<IArgumentOperation>()
               where argument.Parameter?.ContainingSymbol is IMethodSymbol method
                   && (UseShape.Of(method) is { Kind: ProcedureUseKind.Method } || ProcedureShapes.IsHelper(method))
               let held = values.Find(argument.Value)
               where held is not null
               from missing in Follow(argument.Parameter!.OriginalDefinition, held.Value)
               select missing;

        IEnumerable<(string, string)> Follow(IParameterSymbol taker, ImmutableArray<AttributeData> held) =>
            UseShape.Of((IMethodSymbol)taker.ContainingSymbol) is { } use
                ? from rule in DeclarationsOf(taker, use.Machine).SelectMany(declared => CallerValues.RulesOf(declared))
                  where !held.Any(own => Implies(own, rule))
                  select (taker.ContainingSymbol.Name, rule.AttributeClass!.Name.Replace("Attribute", ""))
                : FindMissing(taker, held, [.. path, parameter], project, cancellation);
    }

    /// <summary>Whether a value that has passed one attribute passes the other: they are equal apart from their texts, or nested ranges.</summary>
    private static bool Implies(AttributeData own, AttributeData rule)
    {
        if (!SymbolEqualityComparer.Default.Equals(own.AttributeClass, rule.AttributeClass) || !OptionsOf(own).SequenceEqual(OptionsOf(rule)))
        {
            return false;
        }

        if (rule.AttributeClass!.Name == "RangeAttribute" && BoundsOf(own) is { } inner && BoundsOf(rule) is { } outer)
        {
            return inner.Low >= outer.Low && inner.High <= outer.High;
        }

        return own.ConstructorArguments.Select(one => one.ToCSharpString())
            .SequenceEqual(rule.ConstructorArguments.Select(one => one.ToCSharpString()));
    }

    private static IEnumerable<string> OptionsOf(AttributeData rule) => rule.NamedArguments
        .Where(option => !option.Key.StartsWith("ErrorMessage", StringComparison.Ordinal))
        .Select(option => $"{option.Key}={option.Value.ToCSharpString()}")
        .OrderBy(option => option, StringComparer.Ordinal);

    private static (double Low, double High)? BoundsOf(AttributeData range) => range.ConstructorArguments.Length != 2
        ? null
        : (Convert.ToDouble(range.ConstructorArguments[0].Value, CultureInfo.InvariantCulture),
            Convert.ToDouble(range.ConstructorArguments[1].Value, CultureInfo.InvariantCulture));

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
