using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Catalogue;

/// <summary>Writes the members of a machine whose command uses what a row names, in a way that meets its condition.</summary>
internal sealed class MemberUse(CatalogueRow row, Compilation framework)
{
    private readonly ITypeSymbol _item = row.Condition switch
    {
        Condition.Distinguishable => framework.GetTypeByMetadataName("System.Version")!,
        Condition.ReadsTimes => framework.GetSpecialType(SpecialType.System_DateTime),
        Condition.Formats => framework.GetSpecialType(SpecialType.System_Double),
        _ => framework.GetSpecialType(row.Fault is Fault.Culture or Fault.Identity or Fault.Order or Fault.GC ? SpecialType.System_String : SpecialType.System_Int32),
    };

    public string Members()
    {
        ISymbol[] named = [.. DocumentationIds.Resolve(row.DocumentationId, framework)];
        Assert.NotEmpty(named);
        if (named[0] is INamedTypeSymbol collection && row.Fault == Fault.Order)
        {
            string first = row.Condition == Condition.Ties ? "it.Dequeue()" : "it.Cast<object>().First()";
            return $"[Transient] private {Name(Closed(collection))} it = default!; [Command] public void A() => _ = {first};";
        }

        return row.Condition == Condition.Language ? OfLanguage(named[0]) : $"[Command] public unsafe void A() {{ {Statement(Simplest(named))} }} private static T Any<T>() where T : allows ref struct => default!;";
    }

    private static string OfLanguage(ISymbol symbol) => symbol.Name switch
    {
        "ThreadStaticAttribute" => "private static class Own { [ThreadStatic] public static int It; } [Command] public int A() => Own.It;",
        "SkipLocalsInitAttribute" => "[Command, System.Runtime.CompilerServices.SkipLocalsInit] public int A() { Span<int> it = stackalloc int[1]; return it[0]; }",
        "DllImportAttribute" => "[DllImport(\"c\")] private static extern int It(); [Command] public int A() => It();",
        "LibraryImportAttribute" => "[LibraryImport(\"c\")] private static int It() => 0; [Command] public int A() => It();",
        "CallSite" => "[Command] public void A() => ((dynamic)1).It();",
        "Finalize" => "private sealed class Own { ~Own() { } } [Command] public void A() => _ = new Own();",
        _ => $"[Command] public void A() {{ try {{ }} catch ({symbol}) {{ }} }}",
    };

    private static string Name(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);

    /// <summary>Of all that the row stands for, what is simplest to use and, if there is such, has no row of its own.</summary>
    private ISymbol Simplest(ISymbol[] named) => named.SelectMany(symbol => (symbol as ITypeSymbol)?.GetMembers() ?? [symbol])
        .Where(member => member.DeclaredAccessibility == Accessibility.Public && (!row.IsType || !member.IsOverride))
        .Where(member => member is IFieldSymbol { IsConst: false } or IFieldSymbol { Type.TypeKind: TypeKind.Enum } or IPropertySymbol { IsIndexer: false, GetMethod: not null } or IMethodSymbol { AssociatedSymbol: null })
        .Where(member => member is not IMethodSymbol method || CanMeetCondition([.. method.Parameters.Select(parameter => parameter.Type.Name)], method))
        .OrderBy(member => CatalogueText.RowOf(member) is { } own && own != row)
        .ThenBy(member => member is IMethodSymbol method ? method.Parameters.Length + (10 * method.Arity) : 0)
        .First();

    private bool CanMeetCondition(string[] types, IMethodSymbol method) => !row.DocumentationId.EndsWith(DocumentationIds.AllOverloads, StringComparison.Ordinal) || row.Condition switch
    {
        Condition.NoCulture => !types.Contains("StringComparison") && types.FirstOrDefault() is null or "String" or "ReadOnlySpan",
        Condition.OwnFormat => method.Parameters.Any(parameter => parameter.Name == "format"),
        Condition.NoStyle => types.Contains("IFormatProvider"),
        Condition.Formats => types.Contains("Object") || method.Arity == 1,
        Condition.ReadsTimes => method.Arity == 1 || method.ReturnType.Name == "DateTime",
        Condition.Compares => method.TypeArguments().Any(),
        Condition.Timeout => types.Contains("TimeSpan"),
        _ => true,
    };

    private INamedTypeSymbol Closed(INamedTypeSymbol type)
    {
        INamedTypeSymbol inner = type.ContainingType is { } outer ? Closed(outer).GetTypeMembers(type.Name)[0] : type;
        return inner.Arity == 0 ? inner : inner.Construct([.. inner.TypeParameters.Select(ArgumentFor)]);
    }

    private ITypeSymbol ArgumentFor(ITypeParameterSymbol parameter) =>
        parameter.Name == "TRest" ? Closed(framework.GetTypeByMetadataName("System.ValueTuple`1")!)
        : parameter.HasReferenceTypeConstraint ? framework.GetSpecialType(SpecialType.System_String)
        : _item;

    private string Statement(ISymbol definition)
    {
        INamedTypeSymbol owner = Closed(definition.ContainingType);
        ISymbol member = owner.GetMembers(definition.Name).First(one => one.OriginalDefinition.IsSame(definition));
        string access = $"{(member.IsStatic ? Name(owner) : $"Any<{Name(owner)}>()")}.{member.Name}";
        if (member is not IMethodSymbol method)
        {
            return $"_ = {access};";
        }

        method = method.Arity == 0 ? method : method.Construct([.. method.TypeParameters.Select(ArgumentFor)]);
        string[] arguments = [.. method.Parameters.Select(ValueFor)];
        string list = string.Join(", ", arguments);
        return method.MethodKind switch
        {
            MethodKind.Constructor => $"_ = new {Name(owner)}({list});",
            MethodKind.Conversion => $"_ = ({Name(method.ReturnType)}){list};",
            MethodKind.UserDefinedOperator => $"_ = {string.Join(" == ", arguments)};",
            _ => $"{(method.ReturnsVoid ? "" : "_ = ")}{access}{(method.Arity == 0 ? "" : $"<{string.Join(", ", method.TypeArguments.Select(Name))}>")}({list});",
        };
    }

    private string ValueFor(IParameterSymbol parameter) => (row.Condition, parameter.Type.Name) switch
    {
        _ when parameter.RefKind == RefKind.Out => $"out {Name(parameter.Type)} _",
        _ when parameter.RefKind is RefKind.Ref or RefKind.RefReadOnlyParameter => $"ref Any<{Name(parameter.Type)}[]>()[0]",
        (Condition.Distinguishable, "Comparison") => "(a, b) => a.Major - b.Major",
        (Condition.Distinguishable, "IComparer") => "Comparer<Version>.Create((a, b) => a.Major - b.Major)",
        (Condition.Salted, "RSASignaturePadding") => $"{Name(parameter.Type)}.Pss",
        (Condition.Formats, "Object") => "(object)1.5",
        (Condition.Formats, "") => "new object[] { 1.5 }",
        (not Condition.NoStyle, "IFormatProvider" or "CultureInfo" or "IComparer" or "Comparison") or (_, "DateTimeStyles") => $"default({Name(parameter.Type)})",
        _ => parameter.Type is IPointerTypeSymbol ? "null" : $"Any<{Name(parameter.Type)}>()",
    };
}
