using System.Composition;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>Draws from the log's seed, where the generator is only asked for what <c>context.Random</c> has as well.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(DIKE0002Fix)), Shared]
public sealed class DIKE0002Fix() : ContextFixProvider(DIKE0002_RandomnessInHandler.Id, "Use context.Random")
{
    private protected override string? Replacement(ISymbol member, IOperation use) =>
        member.ContainingType.Is("System.Random") && use.Arguments().IsEmpty && use.Syntax is not ImplicitObjectCreationExpressionSyntax && IsServed(use) ? "Random"
        : member is { Name: "GetInt32", ContainingType.Name: "RandomNumberGenerator" } && use.Syntax is InvocationExpressionSyntax { ArgumentList: var bounds }
            && !bounds.DescendantNodes().Any(part => part is NameColonSyntax or InvocationExpressionSyntax) ? "Random.Next" + bounds
        : null;

    private static bool IsServed(IOperation generator) => generator.Parent switch
    {
        IInvocationOperation call => (call.TargetMethod.Name, call.Arguments.Length) is ("Next", _) or ("NextDouble", 0) or ("Shuffle", 1)
            && !call.Arguments.Any(argument => argument.Syntax is ArgumentSyntax { NameColon: not null }),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation { Syntax.Parent: VariableDeclarationSyntax { Type.IsVar: true } } local } =>
            generator.Root().Descendants().Where(use => use.Symbol().IsSame(local.Symbol)).All(use => use.Parent is IInvocationOperation && use.Function() == generator.Function() && IsServed(use)),
        _ => false,
    };
}
