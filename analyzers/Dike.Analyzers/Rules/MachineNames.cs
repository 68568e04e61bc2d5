using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>Which machines of a compilation want the same name. Lives as long as that does, and is never changed.</summary>
internal sealed class MachineNames
{
    private readonly ILookup<string, INamedTypeSymbol> _byWireName;
    private readonly ILookup<string, string> _clashes;

    public MachineNames(KnownTypes types, Compilation compilation)
    {
        (INamedTypeSymbol Type, AttributeData Attribute)[] machines = [.. types.MachinesIn(compilation.Assembly.GlobalNamespace).Select(type => (type, types.MachineAttribute(type)!))];
        _byWireName = machines.ToLookup(machine => SymbolNames.WireNameOf(machine.Type, machine.Attribute), machine => machine.Type, StringComparer.Ordinal);
        _clashes = ClientNames
            .Clashes(machines.Select(machine => new ClientClaim(TypeNames.ForCodec(machine.Type), SymbolNames.NameOf(machine.Type.ContainingNamespace), SymbolNames.ClientNameOf(machine.Type, machine.Attribute))))
            .ToLookup(clash => clash.Machine, clash => $"'{clash.Type}' is generated for the state machine '{clash.Owner.Replace("global::", "")}' already; set ClientName to another name", StringComparer.Ordinal);
    }

    /// <summary>Another machine with the same wire name, or null.</summary>
    public INamedTypeSymbol? NamesakeOf(MachineShape machine) => _byWireName[machine.WireName].FirstOrDefault(other => !SymbolEqualityComparer.Default.Equals(other, machine.Type));

    /// <summary>Why its client cannot have its name; null if it can.</summary>
    public string? ClientClashOf(MachineShape machine) => _clashes[TypeNames.ForCodec(machine.Type)].FirstOrDefault();
}
