using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>Notes what JSON over HTTP needs and a contract lacks: nullable places, hidden members, and the names of methods in C#.</summary>
internal sealed class WebNotes(MachineShape machine)
{
    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.IncludeNullability);
    private readonly HashSet<SchemaNote> _notes = [];

    public IEnumerable<SchemaNote> Find()
    {
        foreach (HandlerShape handler in machine.Handlers.Where(one => one is { Problem: HandlerProblem.None, IsInternal: false, IsEffect: false }))
        {
            if (handler.WireName != handler.Method.Name && handler.Method.OriginalDefinition.GetDocumentationCommentId() is { } id)
            {
                _notes.Add(new(SchemaNote.Declared, handler.WireName, id));
            }

            foreach (IParameterSymbol parameter in handler.WireParameters)
            {
                Add($"{handler.WireName}({parameter.Name})", parameter.Type, parameter.GetAttributes());
            }

            if (handler.Result is { } result)
            {
                Add(handler.WireName + "()", result, handler.Method.GetReturnTypeAttributes());
            }
        }

        foreach (EventShape declared in machine.ValidEvents)
        {
            AddParts($"{declared.WireName}({EventShape.Parameter})", declared.Type);
        }

        return _notes.OrderBy(note => note.ToLine(""), StringComparer.Ordinal);
    }

    /// <summary>The numbers are the conditions Never, WhenWritingDefault and WhenWritingNull.</summary>
    private static bool Hides(AttributeData attribute) =>
        attribute.AttributeClass?.Name == "JsonIgnoreAttribute" && attribute.NamedArguments.FirstOrDefault().Value.Value is not (0 or 2 or 3);

    private void Add(string place, ITypeSymbol type, IEnumerable<AttributeData> attributes)
    {
        bool isMarked = attributes.Any(one => one.AttributeClass?.Name is "AllowNullAttribute" or "MaybeNullAttribute");
        if (type.IsReferenceType && (isMarked || !TypeNames.ExcludesNull(type)))
        {
            _notes.Add(new(SchemaNote.Nullable, place, "true"));
        }

        AddParts(place, type);
    }

    private void AddParts(string place, ITypeSymbol type)
    {
        TypeShape shape = machine.Types.Classify(type);
        if (shape.Form is not (TypeForm.Object or TypeForm.Union or TypeForm.Converted or TypeForm.Packable or TypeForm.Enum))
        {
            int index = 0;
            foreach (ITypeSymbol item in ArgumentChecks.ItemsOf(type, shape))
            {
                Add(FormattableString.Invariant($"{place}{(shape.Form == TypeForm.Grid ? "/0" : "")}/{index++}"), item, []);
            }
        }
        else if (shape.Form != TypeForm.Packable && _seen.Add(type))
        {
            AddMembers(ContractLines.NameOf(type), type, shape);
        }
    }

    private void AddMembers(string owner, ITypeSymbol type, TypeShape shape)
    {
        foreach (ObjectMember member in shape.Object?.Members ?? [])
        {
            Add($"{owner}.{member.Name}", ArgumentChecks.AnnotatedTypeOf((INamedTypeSymbol)type, member), member.Symbol.GetAttributes());
            if (member.Symbol.GetAttributes().Any(Hides))
            {
                _notes.Add(new(SchemaNote.Ignored, $"{owner}.{member.Name}", "true"));
            }
        }

        if (shape.Converter is { } converter)
        {
            Add($"{owner}.{ConverterShape.Member}", converter.Surrogate, []);
        }

        IEnumerable<ITypeSymbol> subclasses = shape.Form == TypeForm.Union ? shape.Arguments : machine.Types.SubclassesOf(shape);
        foreach (ITypeSymbol subclass in subclasses)
        {
            AddParts(owner, subclass);
        }
    }
}
