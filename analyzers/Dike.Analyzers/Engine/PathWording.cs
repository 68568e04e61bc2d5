using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>Words the way to a fault. Called only when there is something to report.</summary>
/// <param name="machine">The type whose members go by their bare names; others are <c>Type.Member</c>.</param>
internal sealed class PathWording(INamedTypeSymbol? machine)
{
    private static readonly SymbolDisplayFormat TypeAndName = new(
        typeQualificationStyle: SymbolDisplayTypeQualificationStyle.NameOnly,
        memberOptions: SymbolDisplayMemberOptions.IncludeContainingType);

    private static readonly SymbolDisplayFormat NameAlone = new(typeQualificationStyle: SymbolDisplayTypeQualificationStyle.NameOnly);

    /// <summary>For example <c>Bid → Rules.Now → DateTime.UtcNow</c>.</summary>
    public string PathOf(IEnumerable<Step> steps) => string.Join(" → ", steps.Select(step => step.Text ?? NameOf(step.Member)).Where(name => name.Length > 0));

    public string NameOf(ISymbol? member) => member switch
    {
        null => "",
        IMethodSymbol { AssociatedSymbol: { } owner } => NameOf(owner),
        IFieldSymbol { AssociatedSymbol: { } owner } => NameOf(owner),
        IMethodSymbol { MethodKind: MethodKind.Constructor } => $"new {member.ContainingType.Name}()",
        IMethodSymbol { MethodKind: MethodKind.StaticConstructor } => $"static {member.ContainingType.Name}()",
        IMethodSymbol { MethodKind: MethodKind.AnonymousFunction } => "reply delegate",
        ILocalSymbol or IParameterSymbol or IMethodSymbol { MethodKind: MethodKind.LocalFunction } => member.Name,
        _ => member.ToDisplayString(member.ContainingType.IsSame(machine) ? NameAlone : TypeAndName),
    };
}
