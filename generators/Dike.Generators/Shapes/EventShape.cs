using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Shapes;

/// <summary>A type of event that a machine declares. Contracts list it as a command with one parameter.</summary>
/// <param name="Attribute">Its <c>[Publishes]</c>.</param>
/// <param name="Type">The type.</param>
/// <param name="Name">The name under which it is stored.</param>
internal sealed record EventShape(AttributeData Attribute, ITypeSymbol Type, string Name)
{
    public const string Prefix = "event:";
    public const string Parameter = "data";

    public string WireName => Prefix + Name;

    public uint Tag { get; } = WireNames.TagOf(Prefix + Name);

    /// <summary>What is wrong and what to do; null if it is valid.</summary>
    public string? Problem { get; init; }

    public static bool IsEvent(string wireName) => wireName.StartsWith(Prefix, StringComparison.Ordinal);

    public static bool IsPublish(ISymbol symbol) =>
        symbol is IMethodSymbol { Name: "Publish", ContainingType: { } type } && SymbolNames.Is(type, KnownNames.CommandContext);

    /// <summary>What a machine and its base classes declare, unchecked.</summary>
    public static IEnumerable<EventShape> DeclaredBy(INamedTypeSymbol machine) =>
        from attribute in DeclaredAttributes.OfMachine(machine, KnownNames.PublishesAttribute)
        let type = attribute.AttributeClass!.TypeArguments[0].WithNullableAnnotation(NullableAnnotation.NotAnnotated)
        select new EventShape(attribute, type, SymbolNames.NamedArgument(attribute, "Name", type.Name));

    /// <summary>In ordinal order of names. Of two that clash, the later one is at fault.</summary>
    public static ImmutableArray<EventShape> Find(MachineShape machine)
    {
        List<EventShape> events = [];
        foreach (EventShape one in DeclaredBy(machine.Type).OrderBy(one => one.Name, StringComparer.Ordinal)
            .ThenBy(one => one.Type.ToDisplayString(), StringComparer.Ordinal))
        {
            events.Add(one with { Problem = one.FindProblem(machine.Types) ?? one.FindClash(machine, events.FindAll(old => old.Problem is null)) });
        }

        return [.. events];
    }

    /// <summary>Whether every value of a type is an instance of another.</summary>
    private static bool IsA(ITypeSymbol type, ITypeSymbol other, Compilation compilation) =>
        compilation.ClassifyConversion(type, other) is { IsIdentity: true } or { IsBoxing: true } or { IsImplicit: true, IsReference: true };

    // Publish finds the declaration by the object's runtime type, which does not tell collections or nullables apart reliably.
    private string? FindProblem(TypeClassifier types) => this switch
    {
        _ when types.FindProblem(Type, inState: false) is { } problem => problem,
        _ when !types.IsVisibleToCallers(Type) => "readers cannot access it or one of its parts; make them internal or public",
        _ when types.Classify(Type).Form is not (TypeForm.Object or TypeForm.Union or TypeForm.Enum or TypeForm.Converted or TypeForm.Packable) =>
            "an event needs a type of its own; wrap the value in a record",
        _ when !WireNames.IsLegal(Name) => $"\"{Name}\" is not a valid name; set Name to 1 to 128 letters, digits, '-', '_' or '.'",
        _ => null,
    };

    private string? FindClash(MachineShape machine, List<EventShape> earlier)
    {
        if (earlier.Find(other => Covers(other, machine.Types) || other.Covers(this, machine.Types)) is { } overlapping)
        {
            return $"one object could be both this and the declared '{overlapping.Type.Name}'; declare only one of them";
        }

        string? owner = earlier.Find(other => other.Tag == Tag)?.Type.ToDisplayString()
            ?? machine.Handlers.FirstOrDefault(handler => handler.Tag == Tag)?.Method.Name;
        return owner is null ? null : $"the name \"{Name}\" clashes with that of '{owner}'; set another Name";
    }

    private bool Covers(EventShape other, TypeClassifier types)
    {
        TypeShape shape = types.Classify(other.Type);
        return types.SubclassesOf(shape).Concat(shape.Form == TypeForm.Union ? shape.Arguments : []).Append(other.Type)
            .Any(type => IsA(type, Type, types.Compilation));
    }
}
