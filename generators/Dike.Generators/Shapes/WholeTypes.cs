using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Shapes;

/// <summary>A field of a class or struct, of whichever project.</summary>
/// <param name="Name">What it, or the property in front of it, is called in the source.</param>
/// <param name="Symbol">Of a compiled type it belongs to another compilation, and is equal to nothing of the machine's.</param>
/// <param name="Declared">That property, or else the field; likewise.</param>
/// <param name="Type">Its type, in the machine's compilation.</param>
/// <param name="Level">The type that declares it, likewise.</param>
internal sealed record LevelField(string Name, IFieldSymbol Symbol, ISymbol Declared, ITypeSymbol Type, INamedTypeSymbol Level)
{
    public bool IsTransient => SymbolNames.HasAttribute(Symbol, KnownNames.TransientAttribute) || SymbolNames.HasAttribute(Declared, KnownNames.TransientAttribute);

    /// <summary>Whether it keeps a parameter of a primary constructor.</summary>
    public bool IsCaptured => !Symbol.CanBeReferencedByName && Symbol.Name.EndsWith(">P", StringComparison.Ordinal);

    /// <summary>Whether code that was written by hand stands in front of it. An editor sees that in the source, a build by an attribute.</summary>
    public bool HasAccessorBody => Declared is IPropertySymbol { DeclaringSyntaxReferences.IsEmpty: true } compiled
        ? new[] { compiled.GetMethod, compiled.SetMethod }.Any(accessor => accessor is not null && !SymbolNames.HasAttribute(accessor, KnownNames.CompilerGenerated))
        : ObjectMember.HasAccessorBody(Declared);
}

/// <summary>Of another assembly the compiler imports only what a caller may use, so that is opened once more, with everything.</summary>
internal static class WholeTypes
{
    /// <summary>How the symbol begins that <c>Dike.targets</c> defines for each project whose sources the analyzers are given. Its name follows, with <c>_</c> for all but ASCII's letters and digits.</summary>
    public const string SourcesOf = "DIKE_SOURCES_OF_";

    private static readonly CSharpCompilationOptions Everything = new(OutputKind.DynamicallyLinkedLibrary, metadataImportOptions: MetadataImportOptions.All);
    private static readonly ConditionalWeakTable<Compilation, Compilation> Opened = new();

    /// <summary>The type with all its members: itself if it has a source, and otherwise its definition in another compilation, where the types of other assemblies are mere names.</summary>
    public static INamedTypeSymbol Of(INamedTypeSymbol level, Compilation compilation) => Open(level, compilation, hasOthers: false);

    /// <summary>Likewise, but the arguments of Dike's attributes can be read. A type that can have none is not opened.</summary>
    public static INamedTypeSymbol WithAttributes(INamedTypeSymbol level, Compilation compilation) =>
        level.DeclaringSyntaxReferences.IsEmpty && UsesDike(level.ContainingAssembly) ? Open(level, compilation, hasOthers: true) : level;

    public static bool UsesDike(IAssemblySymbol? assembly) =>
        assembly is not null && assembly.Modules.Any(module => module.ReferencedAssemblies.Any(used => used.Name == "Dike"));

    /// <summary>False for a type of a reference assembly, which has no private fields of classes left.</summary>
    public static bool IsSeen(INamedTypeSymbol level) =>
        !level.DeclaringSyntaxReferences.IsEmpty || !SymbolNames.HasAttribute(level.ContainingAssembly, "System.Runtime.CompilerServices.ReferenceAssemblyAttribute");

    /// <summary>Whether analyzers know what its members do. They have the sources of a project with Dike, and of any other assembly need facts.</summary>
    public static bool IsChecked(INamedTypeSymbol level, Compilation compilation)
    {
        string start = $"M{level.OriginalDefinition.GetDocumentationCommentId()!.Substring(1)}.";
        return HasSources(level.ContainingAssembly, compilation) || level.ContainingAssembly.GetAttributes().Any(attribute => attribute.ConstructorArguments is { Length: 2 } given
                && given[0] is { Kind: TypedConstantKind.Primitive, Value: KnownNames.Facts } && given[1].Value is string lines && (lines.StartsWith(start, StringComparison.Ordinal) || lines.Contains("\n" + start)));
    }

    public static bool HasSources(IAssemblySymbol assembly, Compilation compilation) => compilation.GetMetadataReference(assembly) is CompilationReference project
        ? project.Compilation.GetTypeByMetadataName(KnownNames.StateMachineAttribute) is not null
        : compilation.DefinedSymbols().Contains(SourcesOf + Regex.Replace(assembly.Name, "[^A-Za-z0-9]", "_"));

    public static string HowToCheck(INamedTypeSymbol level) => $"if {level.ContainingAssembly.Name} is a project of yours, let it reference Dike, and if that is not enough set DikeFacts to true";

    /// <summary>The instance fields that a type declares itself. Those of events are not among them.</summary>
    public static IEnumerable<LevelField> FieldsOf(INamedTypeSymbol level, Compilation compilation)
    {
        INamedTypeSymbol whole = Open(level, compilation, hasOthers: true);
        return from field in whole.GetMembers().OfType<IFieldSymbol>()
               where !field.IsStatic
               let name = field.AssociatedSymbol?.Name ?? SourceNameOf(field)
               let property = field.AssociatedSymbol ?? (name == field.Name ? null : whole.GetMembers(name).FirstOrDefault(member => member is IPropertySymbol && field.Name.EndsWith(HiddenFields.Backing, StringComparison.Ordinal)))
               select new LevelField(name, field, property ?? field, ReferenceEquals(whole, level) ? field.Type : Bring(field.Type, level, compilation), level);
    }

    /// <summary>The compiler puts the name of a property, or of a captured parameter, between angle brackets.</summary>
    public static string SourceNameOf(IFieldSymbol field) => field.Name.LastIndexOf('>') is > 0 and int end ? field.Name.Substring(1, end - 1) : field.Name;

    private static INamedTypeSymbol Open(INamedTypeSymbol level, Compilation compilation, bool hasOthers)
    {
        if (level is not { DeclaringSyntaxReferences.IsEmpty: true, ContainingAssembly: { } assembly }
            || compilation.GetMetadataReference(assembly) is not PortableExecutableReference reference)
        {
            return level;
        }

        Compilation opened = hasOthers ? Opened.GetValue(compilation, static key => Import(key.References)) : Import([reference]);
        string name = SymbolNames.MetadataNameOf(level.OriginalDefinition);
        return (opened.GetAssemblyOrModuleSymbol(reference) as IAssemblySymbol)?.GetTypeByMetadataName(name) ?? level;
    }

    private static CSharpCompilation Import(IEnumerable<MetadataReference> references) =>
        CSharpCompilation.Create(null, null, references, Everything);

    /// <summary>A type of the other compilation as the machine's has it, with the type arguments of <paramref name="level"/>. One that the machine's project does not reference is an error there, too.</summary>
    private static ITypeSymbol Bring(ITypeSymbol type, INamedTypeSymbol level, Compilation compilation)
    {
        ITypeSymbol brought = type switch
        {
            IArrayTypeSymbol array => compilation.CreateArrayTypeSymbol(Bring(array.ElementType, level, compilation), array.Rank, array.ElementNullableAnnotation),
            ITypeParameterSymbol parameter => ArgumentFor(parameter, level),
            INamedTypeSymbol named => BringNamed(named, level, compilation),
            _ => compilation.CreateErrorTypeSymbol(null, type.ToDisplayString(), 0),
        };
        return type is ITypeParameterSymbol { NullableAnnotation: not NullableAnnotation.Annotated } || brought.IsValueType ? brought : brought.WithNullableAnnotation(type.NullableAnnotation);
    }

    private static ITypeSymbol ArgumentFor(ITypeParameterSymbol parameter, INamedTypeSymbol level) =>
        SymbolNames.MetadataNameOf(parameter.ContainingType) == SymbolNames.MetadataNameOf(level) ? level.TypeArguments[parameter.Ordinal] : ArgumentFor(parameter, level.ContainingType);

    private static INamedTypeSymbol BringNamed(INamedTypeSymbol type, INamedTypeSymbol level, Compilation compilation)
    {
        INamedTypeSymbol? found = type.ContainingType is { } outer
            ? BringNamed(outer, level, compilation).GetTypeMembers(type.Name, type.Arity).FirstOrDefault()
            : compilation.SourceModule.ReferencedAssemblySymbols.FirstOrDefault(assembly => assembly.Identity.Equals(type.ContainingAssembly?.Identity))?.GetTypeByMetadataName(SymbolNames.MetadataNameOf(type));
        if (found is null || type.Arity == 0)
        {
            return found ?? compilation.CreateErrorTypeSymbol(null, type.Name, 0);
        }

        ITypeSymbol[] arguments = [.. type.TypeArguments.Select(argument => Bring(argument, level, compilation))];
        found = found.Construct([.. arguments], [.. arguments.Select(argument => argument.NullableAnnotation)]);
        return type.IsTupleType ? compilation.CreateTupleTypeSymbol(found, [.. type.TupleElements.Select(element => element.IsExplicitlyNamedTupleElement ? element.Name : null)]) : found;
    }
}
