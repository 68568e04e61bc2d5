using System.Collections.Immutable;
using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>Takes the stored members from the machine's contract, because a reference assembly has no private fields.</summary>
internal static class DIKE0125_PrivateMemberIsServed
{
    public const string Id = "DIKE0125";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "HTTP callers see a private member",
        "HTTP callers of {0} see {1}, which is not public; return a type that is meant for them",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "MapDike shows every member that Dike stores, whatever its accessibility.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(IInvocationOperation map, INamedTypeSymbol machine, Compilation compilation)
    {
        if (ContractOf(machine) is not { } contract)
        {
            yield break;
        }

        HashSet<string> seen = [];
        foreach ((string source, string result) in ServedBy(map, machine, contract))
        {
            foreach (string type in Reach(contract, result, seen))
            {
                INamedTypeSymbol[] symbols = Resolve(type, compilation);
                bool hasMembers = contract.Find(LineKind.Type, type)?.Fields[0] is "class" or "struct";
                foreach (ContractPart member in hasMembers && symbols.Length > 0 ? contract.MembersOf(type) : [])
                {
                    if (member.Name != ConverterShape.Member && !symbols.Any(symbol => Shows(symbol, member.Name)))
                    {
                        yield return Diagnostic.Create(Descriptor, map.Syntax.GetLocation(), source, $"{symbols[0].Name}.{member.Name}");
                    }
                }
            }
        }
    }

    private static ContractSheet? ContractOf(INamedTypeSymbol machine)
    {
        if (SymbolNames.FindAttribute(machine, KnownNames.StateMachineAttribute) is not { } mark)
        {
            return null;
        }

        IFieldSymbol? text = machine.ContainingNamespace.GetTypeMembers("I" + SymbolNames.ClientNameOf(machine, mark))
            .SelectMany(client => client.GetMembers("Contract")).OfType<IFieldSymbol>().FirstOrDefault();
        return text?.ConstantValue is string lines ? new ContractSet(lines).Find(SymbolNames.WireNameOf(machine, mark)) : null;
    }

    /// <summary>The types of the results and events that the call exposes. If it does not name them with constants, that may be any.</summary>
    private static IEnumerable<(string Source, string Type)> ServedBy(IInvocationOperation map, INamedTypeSymbol machine, ContractSheet contract)
    {
        IInvocationOperation[] calls =
        [
            .. map.Arguments.Where(one => one.Parameter?.Type.TypeKind == TypeKind.Delegate).SelectMany(one => one.Descendants())
                .OfType<IInvocationOperation>().Where(call => call.TargetMethod.Name.StartsWith("Expose", StringComparison.Ordinal)),
        ];
        Optional<object?>[] given =
            [.. calls.SelectMany(call => call.Arguments).SelectMany(one => ItemsOf(one.Value)).Select(one => one.ConstantValue)];
        bool isUnknown = calls.Length == 0 || given.Any(name => !name.HasValue);
        bool hasEvents = calls.Length == 0 || calls.Any(call => call.TargetMethod.Name == "ExposeEvents");
        string[] names = [.. given.Select(name => name.Value).OfType<string>().SelectMany(name => WireNamesOf(machine, name))];
        foreach (ContractLine method in contract.Methods)
        {
            if (SchemaNote.IsEvent(method.Name) && hasEvents)
            {
                yield return ("the events", method.Parameters[0].BareType);
            }
            else if (isUnknown || names.Contains(method.Name))
            {
                yield return (method.Name, method.Result);
            }
        }
    }

    private static ImmutableArray<IOperation> ItemsOf(IOperation argument) => argument switch
    {
        IArrayCreationOperation { Initializer: { } items } => items.ElementValues,
        ICollectionExpressionOperation items => items.Elements,
        _ => [argument],
    };

    private static IEnumerable<string> WireNamesOf(INamedTypeSymbol machine, string name) =>
    [
        name,
        .. from method in LevelsOf(machine).SelectMany(level => level.GetMembers(name))
           let mark = SymbolNames.FindAttribute(method, KnownNames.QueryAttribute) ?? SymbolNames.FindAttribute(method, KnownNames.CommandAttribute)
           where mark is not null
           select SymbolNames.WireNameOf(method, mark!),
    ];

    /// <summary>The user's types within a type, except those that were seen.</summary>
    private static IEnumerable<string> Reach(ContractSheet contract, string root, HashSet<string> seen)
    {
        for (var open = new Stack<string>([root]); open.Count > 0;)
        {
            string text = open.Pop();
            if (!seen.Add(text))
            {
                continue;
            }

            var type = WireType.Parse(text);
            IEnumerable<string> parts = type.Arguments;
            if (type.IsOfUser)
            {
                parts = contract.MembersOf(text).Concat(contract.MembersOf(WireType.SubclassesOf(text))).Select(member => member.BareType);
                yield return text;
            }

            parts.ToList().ForEach(open.Push);
        }
    }

    /// <summary>The types with that name and any number of type parameters.</summary>
    private static INamedTypeSymbol[] Resolve(string type, Compilation compilation)
    {
        IEnumerable<INamespaceOrTypeSymbol> found = [compilation.GlobalNamespace];
        foreach (string name in type.Trim('{', '}').Split('<')[0].Split('.'))
        {
            found = [.. found.SelectMany(owner => owner.GetMembers(name.TrimStart('@'))).OfType<INamespaceOrTypeSymbol>()];
        }

        // A type inside a generic one would be taken for that.
        return type.Contains(">.") ? [] : [.. found.OfType<INamedTypeSymbol>()];
    }

    /// <summary>A field behind a public property of its name shows nothing new.</summary>
    private static bool Shows(INamedTypeSymbol type, string member) => LevelsOf(type).SelectMany(level => level.GetMembers()).Any(other =>
        other is IFieldSymbol { DeclaredAccessibility: Accessibility.Public }
            or IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public }
        && other.Name.TrimStart('_').Equals(member.TrimStart('_'), StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<INamedTypeSymbol> LevelsOf(INamedTypeSymbol type) => MachineLevels.Of(type).Concat(MachineLevels.ForeignOf(type));
}
