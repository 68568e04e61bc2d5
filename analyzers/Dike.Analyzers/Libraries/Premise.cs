using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Libraries;

/// <summary>What a finding in a library depends on, and only the project of the machine knows. Types go by their names in metadata.</summary>
/// <param name="Class">Without a role: the finding counts if the state holds this class.</param>
/// <param name="Role">The type of a parameter: the finding counts if the caller can give it an object of that class.</param>
internal sealed record Premise(string Class, string? Role = null)
{
    public static string NameOf(ITypeSymbol type) => type.OriginalDefinition is INamedTypeSymbol named ? SymbolNames.MetadataNameOf(named) : "";

    /// <summary>Null for an empty text.</summary>
    public static Premise? Parse(string text) => text.Length > 0 && text.Split(' ') is var names ? new(names[0], names.ElementAtOrDefault(1)) : null;

    /// <summary>For a virtual call on what the caller of <paramref name="root"/> has given; null for any other. A codec can make all classes of a union.</summary>
    public static Premise? Of(Link link, ISymbol root) =>
        link.Rivals.Length > 0 && link.Edge.Call.Receiver() is IParameterReferenceOperation { Type: { IsAbstract: true } role } && !SymbolNames.HasAttribute(role, KnownNames.MemoryPackUnion)
        && link.Target.Member.ContainingType is { TypeKind: TypeKind.Class, IsAbstract: false } chosen && new Premise(NameOf(chosen), NameOf(role)) is var premise && premise.IsLeftTo(root)
            ? premise
            : null;

    /// <summary>Whether it is for the callers of a member to decide.</summary>
    public bool IsLeftTo(ISymbol member) => Role is null || (member as IMethodSymbol)?.Parameters.Any(parameter => NameOf(parameter.Type) == Role) == true;

    /// <summary>Whether code that runs this member may get an object of the class by it.</summary>
    public bool IsMetBy(ISymbol member) => Role is not null
        && (NameOf(member.ContainingType) == Class
            || (member.TypeOfValue() is { } result && MayBe(result))
            || (member as IMethodSymbol)?.Parameters.Any(parameter => (parameter.RefKind is RefKind.Out or RefKind.Ref || NameOf(parameter.Type) != Role) && MayBe(parameter.Type)) == true);

    /// <summary>Whether it is another class for the role.</summary>
    public bool IsRival(ITypeSymbol type) => !type.IsAbstract && type.Levels().Concat(type.AllInterfaces).Any(above => NameOf(above) == Role);

    public override string ToString() => $"{Class} {Role}".TrimEnd();

    private bool MayBe(ITypeSymbol type) => NameOf(type) == Class || NameOf(type) == Role || type.Parts().Any(MayBe);
}
