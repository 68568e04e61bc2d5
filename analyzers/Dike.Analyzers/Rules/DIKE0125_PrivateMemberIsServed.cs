using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0125_PrivateMemberIsServed
{
    public const string Id = "DIKE0125";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "HTTP callers see a private member",
        "HTTP callers of {0} see {1}, which is not public; return a type that is meant for them",
        RuleCategory.Shape,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "MapDike shows every member that Dike stores, whatever its accessibility.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(IInvocationOperation map, INamedTypeSymbol machine, Compilation compilation)
    {
        var types = new TypeClassifier(compilation, machine);
        IEnumerable<(string Source, string Member)> shown =
            from served in ServedBy(map, machine)
            from shape in types.Reach([served.Type])
            where shape.Type.ContainingAssembly?.Name != "Dike"
            from member in shape.Object?.Members ?? []
            where !IsPublic(member)
            select (served.Name, $"{shape.Type.Name}.{member.Name}");
        return shown.GroupBy(one => one.Member, one => one.Source)
            .Select(member => Diagnostic.Create(Descriptor, map.Syntax.GetLocation(), member.First(), member.Key));
    }

    /// <summary>A field behind a public property of its name shows nothing new.</summary>
    private static bool IsPublic(ObjectMember member) => member.Level.GetMembers().Any(other =>
        other is IFieldSymbol or IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public }
        && other.DeclaredAccessibility == Accessibility.Public
        && other.Name.TrimStart('_').Equals(member.Name.TrimStart('_'), StringComparison.OrdinalIgnoreCase));

    /// <summary>The results and events that the call exposes. If it does not name them with constants, that may be any.</summary>
    private static IEnumerable<(string Name, ITypeSymbol Type)> ServedBy(IInvocationOperation map, INamedTypeSymbol machine)
    {
        IInvocationOperation[] calls =
        [
            .. map.Arguments.Where(one => one.Parameter?.Type.TypeKind == TypeKind.Delegate).SelectMany(one => one.Descendants())
                .OfType<IInvocationOperation>().Where(call => call.TargetMethod.Name.StartsWith("Expose", StringComparison.Ordinal)),
        ];
        Optional<object?>[] names =
            [.. calls.SelectMany(call => call.Arguments).SelectMany(one => ItemsOf(one.Value)).Select(one => one.ConstantValue)];
        bool isUnknown = calls.Length == 0 || names.Any(name => !name.HasValue);
        IEnumerable<(string, ITypeSymbol)> results =
            from level in MachineLevels.Of(machine).Concat(MachineLevels.ForeignOf(machine))
            from method in level.GetMembers().OfType<IMethodSymbol>()
            let mark = SymbolNames.FindAttribute(method, KnownNames.QueryAttribute) ?? SymbolNames.FindAttribute(method, KnownNames.CommandAttribute)
            where mark is not null && !SymbolNames.NamedArgument(mark, "Internal", false)
            where isUnknown || names.Any(name => Equals(name.Value, method.Name) || Equals(name.Value, SymbolNames.WireNameOf(method, mark!)))
            select (method.Name, ValueOf(method.ReturnType));
        IEnumerable<(string, ITypeSymbol)> events =
            from mark in machine.GetAttributes()
            where calls.Length == 0 || calls.Any(call => call.TargetMethod.Name == "ExposeEvents")
            where mark.AttributeClass is { } type && SymbolNames.Is(type, KnownNames.PublishesAttribute)
            select ("the events", mark.AttributeClass!.TypeArguments[0]);
        return results.Concat(events);
    }

    private static IEnumerable<IOperation> ItemsOf(IOperation argument) => argument switch
    {
        IArrayCreationOperation { Initializer: { } items } => items.ElementValues,
        ICollectionExpressionOperation items => items.Elements,
        _ => [argument],
    };

    private static ITypeSymbol ValueOf(ITypeSymbol result) =>
        result is INamedTypeSymbol { Name: "Reply", Arity: 1, ContainingAssembly.Name: "Dike" } reply ? reply.TypeArguments[0] : result;
}
