using System.Globalization;
using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>
/// Notes the validation attributes of arguments as <see cref="SchemaNote.Rule"/>. The tools have no assembly to read them from.
/// </summary>
internal sealed class RuleNotes(MachineShape machine)
{
    private const string Annotations = "System.ComponentModel.DataAnnotations";

    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);
    private readonly HashSet<SchemaNote> _notes = [];

    public IEnumerable<SchemaNote> Find()
    {
        foreach (HandlerShape handler in machine.Handlers.Where(one => one is { Problem: HandlerProblem.None, IsInternal: false }))
        {
            IMethodSymbol[] methods = [handler.Method, .. DeclaredAttributes.DeclarationsOfMethod(machine.Type, handler.Method)];
            foreach (IParameterSymbol parameter in handler.WireParameters)
            {
                IEnumerable<ISymbol> declared = methods.Select(method => method.Parameters[parameter.Ordinal]);
                Add($"{handler.WireName}({parameter.Name})", parameter.Type, [.. declared, .. WorkflowInputs(handler, parameter.Name)]);
            }
        }

        return _notes.OrderBy(note => note.ToLine(""), StringComparer.Ordinal);
    }

    public static bool IsRule(AttributeData attribute) =>
        LevelsOf(attribute.AttributeClass).Any(level => SymbolNames.Is(level, Annotations + ".ValidationAttribute"));

    private static bool IsSkipped(ISymbol symbol) => SymbolNames.HasAttribute(symbol, "Microsoft.Extensions.Validation.SkipValidationAttribute");

    private static IEnumerable<ITypeSymbol> LevelsOf(ITypeSymbol? type)
    {
        for (; type is not null; type = type.BaseType)
        {
            yield return type;
        }
    }

    /// <summary>Where an attribute can stand for a stored member: on a property, a field or a constructor's parameter.</summary>
    private static IEnumerable<ISymbol> DeclarationsIn(ITypeSymbol type) => LevelsOf(type).SelectMany(level => level.GetMembers())
        .SelectMany<ISymbol, ISymbol>(member => member switch
        {
            IMethodSymbol { MethodKind: MethodKind.Constructor } constructor => constructor.Parameters,
            IFieldSymbol { IsStatic: false } or IPropertySymbol { IsStatic: false } => [member],
            _ => [],
        });

    private static string NameOf(ISymbol declaration) => ((declaration as IFieldSymbol)?.AssociatedSymbol ?? declaration).Name.TrimStart('_');

    private static string Describe(AttributeData rule, string? displayName)
    {
        INamedTypeSymbol type = rule.AttributeClass!;
        if (SymbolNames.NameOf(type.ContainingNamespace) != Annotations)
        {
            return SchemaNote.CustomRule + type.Name;
        }

        IEnumerable<TypedConstant> arguments = rule.ConstructorArguments.SelectMany(
            one => one is { Kind: TypedConstantKind.Array, IsNull: false } ? one.Values : [one]);
        string[] words =
        [
            type.Name,
            .. arguments.Select(Word),
            .. rule.NamedArguments.Where(one => !one.Value.IsNull).Select(one => one.Key + Word(one.Value)),
            .. displayName is null ? [] : new[] { "DisplayName" + Word(displayName) },
        ];
        return string.Join(" ", words);
    }

    private static string Word(TypedConstant constant)
    {
        if (constant.IsNull || constant.Kind == TypedConstantKind.Array)
        {
            return SchemaNote.NullWord;
        }

        // A compiler that runs on .NET Framework prints floating-point numbers differently, except with all their digits.
        return Word(constant.Value switch
        {
            ITypeSymbol type => type.Name,
            double number => number.ToString("G17", CultureInfo.InvariantCulture),
            float number => number.ToString("G9", CultureInfo.InvariantCulture),
            var value => Convert.ToString(value, CultureInfo.InvariantCulture),
        });
    }

    private static string Word(string text) =>
        "=" + string.Concat(text.Select(letter => letter is > ' ' and <= '~' and not '\\' ? letter.ToString() : $"\\u{(int)letter:X4}"));

    /// <summary>As in reflection, the attribute of an override replaces one of the same class on what it overrides.</summary>
    private static IEnumerable<AttributeData> AttributesOf(ISymbol[] declarations) =>
        from declaration in declarations
        let overrides = declarations.Where(other => Overrides(other, declaration)).SelectMany(other => other.GetAttributes())
        from attribute in declaration.GetAttributes()
        where !overrides.Any(other => SymbolEqualityComparer.Default.Equals(other.AttributeClass, attribute.AttributeClass))
        select attribute;

    private static bool Overrides(ISymbol one, ISymbol other) =>
        DeclaredAttributes.OverriddenBy(OwnerOf(one)).Contains(OwnerOf(other), SymbolEqualityComparer.Default);

    private static ISymbol OwnerOf(ISymbol declaration) => declaration is IParameterSymbol ? declaration.ContainingSymbol : declaration;

    /// <summary>The generated start of a workflow has the parameters of its method, without their attributes.</summary>
    private IEnumerable<ISymbol> WorkflowInputs(HandlerShape handler, string name) =>
        from method in WorkflowShape.MethodsOf(machine.Type)
        where handler.WireName == GeneratedCommands.Start
            || handler.WireName.StartsWith(GeneratedCommands.SignalOrStartPrefix, StringComparison.Ordinal)
        where !WorkflowShape.IsRetired(method)
        from input in method.Parameters
        where input.Name == name
        select input;

    private void Add(string place, ITypeSymbol type, ISymbol[] declarations)
    {
        if (declarations.Any(IsSkipped))
        {
            _notes.Add(new(SchemaNote.Rule, place, SchemaNote.SkipRules));
            return;
        }

        AttributeData[] attributes = [.. AttributesOf(declarations)];
        string? displayName = attributes.Where(one => one.AttributeClass is { } mark && SymbolNames.Is(mark, Annotations + ".DisplayAttribute"))
            .Select(one => SymbolNames.NamedArgument<string?>(one, "Name", null)).FirstOrDefault();
        _notes.UnionWith(attributes.Where(IsRule).Select(rule => new SchemaNote(SchemaNote.Rule, place, Describe(rule, displayName))));
        AddParts(type);
    }

    private void AddParts(ITypeSymbol type)
    {
        if (!_seen.Add(type) || IsSkipped(type))
        {
            return;
        }

        TypeShape shape = machine.Types.Classify(type);
        if (shape.Form is TypeForm.Object or TypeForm.Converted or TypeForm.Packable)
        {
            AddMembers(ContractLines.NameOf(type), type, shape.Object?.Members.ToArray() ?? []);
        }

        foreach (ITypeSymbol part in (shape.Object is null ? shape.Arguments : []).Concat(machine.Types.SubclassesOf(shape)))
        {
            AddParts(part);
        }
    }

    private void AddMembers(string owner, ITypeSymbol type, ObjectMember[] members)
    {
        ILookup<string, ISymbol> declarations = DeclarationsIn(type).ToLookup(NameOf, StringComparer.OrdinalIgnoreCase);
        foreach (ObjectMember member in members)
        {
            Add($"{owner}.{member.Name}", member.Type, [.. declarations[member.Name.TrimStart('_')]]);
        }

        // These rules need the object itself, which the tools do not make. They are noted to be refused.
        IEnumerable<ISymbol> unstored = declarations
            .Where(named => !members.Any(member => member.Name.TrimStart('_').Equals(named.Key, StringComparison.OrdinalIgnoreCase)))
            .SelectMany(named => named);
        IEnumerable<string> rules = unstored.Concat(LevelsOf(type)).Where(one => !IsSkipped(one)).SelectMany(one => one.GetAttributes())
            .Where(IsRule).Select(rule => rule.AttributeClass!.Name)
            .Concat(type.AllInterfaces.Where(one => SymbolNames.Is(one, Annotations + ".IValidatableObject")).Select(one => one.Name));
        _notes.UnionWith(rules.Select(rule => new SchemaNote(SchemaNote.Rule, owner, SchemaNote.CustomRule + rule)));
    }
}
