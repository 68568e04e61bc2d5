using Dike.Compatibility;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Arguments;

/// <summary>
/// Notes each type in a call's arguments that may have code which checks or changes its values, as <see cref="SchemaNote.Code"/>.
/// The tools write an argument's bytes without making the object, so only a type that provably has none goes without a note.
/// </summary>
internal sealed class CodeNotes(MachineShape machine, Compilation compilation)
{
    private const string Serialization = "System.Text.Json.Serialization";

    private static readonly string[] Renames = [Serialization + ".JsonPropertyNameAttribute", Serialization + ".JsonStringEnumMemberNameAttribute"];

    public IEnumerable<SchemaNote> Find()
    {
        IEnumerable<ITypeSymbol> parameters = machine.Handlers
            .Where(handler => handler is { Problem: HandlerProblem.None, IsInternal: false })
            .SelectMany(handler => handler.WireParameters)
            .Select(parameter => parameter.Type);

        // The node makes a converted value with its converter, so only the surrogate must be plain.
        IEnumerable<SchemaNote> notes =
            from shape in machine.Types.Reach(parameters)
            let code = shape.Object is { } made ? FindCode((INamedTypeSymbol)shape.Type, [.. made.Members])
                : shape.Type.TypeKind == TypeKind.Enum ? FindSwappedName([.. shape.Type.GetMembers().OfType<IFieldSymbol>()])
                : null
            where code is not null
            select new SchemaNote(SchemaNote.Code, ContractLines.NameOf(shape.Type), code);
        return notes.Distinct().OrderBy(note => note.Place, StringComparer.Ordinal);
    }

    private static bool IsPublic(ISymbol? symbol) => symbol?.DeclaredAccessibility == Accessibility.Public;

    private static bool HasAccessorCode(IPropertySymbol property)
    {
        if (!property.DeclaringSyntaxReferences.IsEmpty)
        {
            return ObjectMember.HasAccessorBody(property);
        }

        return new[] { property.GetMethod, property.SetMethod }
            .Any(accessor => accessor is { IsAbstract: false } && !SymbolNames.HasAttribute(accessor, KnownNames.CompilerGenerated));
    }

    /// <summary>The converters of .NET, such as the one for names of enums, check nothing that the tools would not.</summary>
    private static bool ChecksJson(AttributeData attribute)
    {
        if (attribute.AttributeClass is not { } kind)
        {
            return false;
        }

        bool isOfDotNet = attribute.ConstructorArguments.FirstOrDefault() is { Kind: TypedConstantKind.Type, Value: ITypeSymbol converter }
            && converter.ContainingNamespace?.ToDisplayString() == Serialization;
        return (NamesConverter(kind) && !isOfDotNet) || SymbolNames.Is(kind, Serialization + ".JsonRequiredAttribute");
    }

    private static bool NamesConverter(INamedTypeSymbol? attribute) => attribute is not null
        && (SymbolNames.Is(attribute, Serialization + ".JsonConverterAttribute") || NamesConverter(attribute.BaseType));

    /// <summary>The tools go by the names in C#, so they would take one member's name in JSON for another member.</summary>
    private static string? FindSwappedName(ISymbol[] members)
    {
        IEnumerable<string> swaps =
            from member in members
            from attribute in member.GetAttributes()
            where attribute.AttributeClass is { } kind && Array.Exists(Renames, rename => SymbolNames.Is(kind, rename))
            let name = attribute.ConstructorArguments.FirstOrDefault().Value as string
            from other in members
            where other.Name != member.Name && other.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
            select $"{member.Name} has the name of {other.Name} in JSON";
        return swaps.FirstOrDefault();
    }

    /// <summary>It gets an object that has passed the other constructors.</summary>
    private static bool IsCopy(IMethodSymbol constructor) => constructor.Parameters.Length == 1
        && SymbolEqualityComparer.Default.Equals(constructor.Parameters[0].Type.OriginalDefinition, constructor.ContainingType.OriginalDefinition);

    private static bool Takes(IParameterSymbol parameter, ObjectMember member) =>
        parameter.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase) && SymbolEqualityComparer.Default.Equals(parameter.Type, member.Type);

    /// <summary>Why a C# caller may be unable to make an object with any given values; null if it can make all.</summary>
    private string? FindCode(INamedTypeSymbol type, ObjectMember[] members)
    {
        if (Array.Find(members, member => !IsPublic(member.Symbol)) is { } hidden)
        {
            return $"its member {hidden.Name} is not public";
        }

        INamedTypeSymbol[] levels = [.. MachineLevels.AllOf(type)];
        INamedTypeSymbol[] wholes = Array.ConvertAll(levels, level => WholeTypes.Of(level, compilation));
        foreach (ObjectMember member in members)
        {
            if (wholes.SelectMany(level => level.GetMembers(member.Name)).OfType<IPropertySymbol>().Any(HasAccessorCode))
            {
                return $"its property {member.Name} has code";
            }
        }

        if (type.AllInterfaces.Any(role => SymbolNames.Is(role, Serialization + ".IJsonOnDeserialized")))
        {
            return "it has code in OnDeserialized";
        }

        ISymbol[] declarations = [.. levels.SelectMany(level => members.SelectMany(member => level.GetMembers(member.Name)))];
        if (FindSwappedName(declarations) is { } swap)
        {
            return swap;
        }

        if (levels.Concat(declarations).FirstOrDefault(declaration => declaration.GetAttributes().Any(ChecksJson)) is { } checkedInJson)
        {
            return $"{checkedInJson.Name} has a JSON converter or JsonRequired";
        }

        HashSet<string> stored = [.. members.Select(member => member.Name)];
        IEnumerable<string?> inConstructors = levels.Select((level, index) => FindInConstructors(level, wholes[index], stored, isBase: index > 0));
        return inConstructors.FirstOrDefault(code => code is not null) ?? FindUnsettable(type, members);
    }

    private string? FindInConstructors(INamedTypeSymbol level, INamedTypeSymbol whole, HashSet<string> stored, bool isBase)
    {
        // A constructor without parameters runs before any value is set, unless another one calls it after its own initializers.
        IMethodSymbol[] constructors = [.. whole.InstanceConstructors.Where(constructor => !IsCopy(constructor))];
        bool takesValues = Array.Exists(constructors, constructor => !constructor.Parameters.IsEmpty);
        if (!takesValues && !isBase)
        {
            return null;
        }

        bool? onlyStore = level.DeclaringSyntaxReferences.IsEmpty
            ? CompiledConstructors.OnlyStore(level, constructors, stored, compilation)
            : Array.TrueForAll(constructors, constructor => SourceConstructors.OnlyStores(constructor, stored));
        string subject = isBase ? $"a constructor of its base class {level.Name}" : "its constructor";
        return onlyStore switch
        {
            true => null,
            false => $"{subject} has code",
            null => $"the build could not read {subject}",
        };
    }

    private string? FindUnsettable(INamedTypeSymbol type, ObjectMember[] members)
    {
        ObjectMember[] fixedMembers = Array.FindAll(members, member => !CanBeSet(member));
        ObjectMember[][] left =
        [
            .. from constructor in type.InstanceConstructors
               where IsPublic(constructor) && constructor.Parameters.All(parameter => Array.Exists(members, member => Takes(parameter, member)))
               select Array.FindAll(fixedMembers, member => !constructor.Parameters.Any(parameter => Takes(parameter, member))),
        ];
        if (left.Length == 0)
        {
            return "it has no public constructor for its members";
        }

        return left.OrderBy(one => one.Length).First().FirstOrDefault() is { } unset ? $"callers cannot set its member {unset.Name}" : null;
    }

    /// <summary>A caller can fill a mutable collection without a setter.</summary>
    private bool CanBeSet(ObjectMember member) => member.Symbol switch
    {
        IFieldSymbol { IsReadOnly: false } => true,
        IPropertySymbol property when IsPublic(property.SetMethod) => true,
        IPropertySymbol property when !IsPublic(property.GetMethod) => false,
        _ => machine.Types.Classify(member.Type).Form is TypeForm.List or TypeForm.HashSet or TypeForm.Dictionary,
    };
}
