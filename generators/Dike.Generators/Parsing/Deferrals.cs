using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Parsing;

/// <summary>
/// Finds out whether a command can defer its reply, by following each member that it gets a <c>Reply&lt;T&gt;</c> from.
/// A member whose code is unknown can. The other commands keep their results for a retry, so they must not be taken for deferring ones.
/// </summary>
internal sealed class Deferrals(INamedTypeSymbol machine, Compilation compilation)
{
    private readonly HashSet<ISymbol> _seen = new(SymbolEqualityComparer.Default);

    public bool CanDefer(IMethodSymbol command) => CanDefer(OverrideOf(command), isExact: true);

    private static bool IsReply(ITypeSymbol? type) => type is not null && SymbolNames.Is(type, KnownNames.ReplyOfT);

    private static bool MentionsReply(ITypeSymbol? type) =>
        IsReply(type) || (type is INamedTypeSymbol { Arity: > 0 } named && named.TypeArguments.Any(MentionsReply));

    private static bool GivesReply(IMethodSymbol method) =>
        MentionsReply(method.ReturnType) || method.Parameters.Any(parameter => parameter.RefKind != RefKind.None && IsReply(parameter.Type));

    private static bool Overrides(IMethodSymbol? method, IMethodSymbol other) => method is not null
        && (SymbolEqualityComparer.Default.Equals(method.OriginalDefinition, other.OriginalDefinition) || Overrides(method.OverriddenMethod, other));

    private bool CanDefer(IMethodSymbol method, bool isExact)
    {
        if (SymbolNames.Is(method.ContainingType, KnownNames.Reply) || IsReply(method.ContainingType))
        {
            return method.Name == "Defer";
        }

        // A workflow takes an update whether or not its caller still waits, so that caller must be able to resume.
        if (method.ContainingNamespace.ToDisplayString() == "Dike.Workflows")
        {
            return false;
        }

        if (!isExact && (method.IsVirtual || method.IsAbstract || method.IsOverride))
        {
            return true;
        }

        IMethodSymbol declared = method.OriginalDefinition.PartialImplementationPart ?? method.OriginalDefinition;
        return _seen.Add(declared) && (BodyOf(declared) is not { } body || body.DescendantsAndSelf().Any(CanDefer));
    }

    private bool CanDefer(IOperation operation) => operation switch
    {
        IInvocationOperation call when GivesReply(call.TargetMethod) => CanDefer(call.TargetMethod, call.Instance, call.IsVirtual),
        IPropertyReferenceOperation { Property.GetMethod: { } getter } read when IsReply(read.Type) =>
            CanDefer(getter, read.Instance, isVirtual: true),
        _ => false,
    };

    private bool CanDefer(IMethodSymbol method, IOperation? instance, bool isVirtual)
    {
        if (isVirtual && instance is IInstanceReferenceOperation && Levels().Any(level => IsLevel(level, method.ContainingType)))
        {
            return CanDefer(OverrideOf(method), isExact: true);
        }

        return CanDefer(method, isExact: !isVirtual);

        static bool IsLevel(INamedTypeSymbol level, INamedTypeSymbol type) =>
            SymbolEqualityComparer.Default.Equals(level.OriginalDefinition, type.OriginalDefinition);
    }

    private IOperation? BodyOf(IMethodSymbol method)
    {
        SyntaxNode? code = method.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
        bool isKnown = code is not (null or DelegateDeclarationSyntax) && compilation.ContainsSyntaxTree(code.SyntaxTree);
        return isKnown ? compilation.GetSemanticModel(code!.SyntaxTree).GetOperation(code) : null;
    }

    /// <summary>The method that runs on the machine.</summary>
    private IMethodSymbol OverrideOf(IMethodSymbol method) =>
        Levels().SelectMany(level => level.GetMembers(method.Name)).OfType<IMethodSymbol>().FirstOrDefault(one => Overrides(one, method)) ?? method;

    private IEnumerable<INamedTypeSymbol> Levels()
    {
        for (INamedTypeSymbol? level = machine; level is not null; level = level.BaseType)
        {
            yield return level;
        }
    }
}
