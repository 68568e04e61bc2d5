using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>A member, enum value, parameter or result that a machine writes.</summary>
/// <param name="Place">See <see cref="SchemaNote"/>.</param>
/// <param name="Owner">The contract's name of the type that has it: empty for the state, and the wire name for a method.</param>
/// <param name="Name">Its name.</param>
/// <param name="Symbol">Its declaration.</param>
/// <param name="Type">Its type.</param>
/// <param name="Holder">The class or struct that has it; null unless a migration method can convert it.</param>
internal sealed record StoredPlace(string Place, string Owner, string Name, ISymbol Symbol, ITypeSymbol Type, ITypeSymbol? Holder = null)
{
    /// <summary>All that may carry its attributes, such as an override or the field behind a property.</summary>
    public ISymbol[] Declarations { get; init; } = Symbol is ITypeSymbol ? [] : [Symbol];

    public IEnumerable<AttributeData> AttributesNamed(string name) => Declarations.SelectMany(declared => DeclaredAttributes.On(declared, name));
}

/// <summary>Lists all types and places of a valid machine.</summary>
internal sealed class StoredPlaces
{
    private readonly TypeClassifier _types;
    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);
    private readonly HashSet<string> _named = [];

    public StoredPlaces(MachineShape machine)
    {
        _types = machine.Types;
        foreach (StateMember member in machine.State)
        {
            Add(WithDeclarations(new(member.Name, "", member.Name, member.Field.Declared, member.Field.Type, machine.Type)));
        }

        foreach (SnapshotShape snapshot in machine.Snapshots)
        {
            Add(new(SchemaNote.Snapshot, "", SchemaNote.Snapshot, machine.Type, snapshot.Type, machine.Type));
        }

        foreach (HandlerShape handler in machine.Handlers.Where(handler => handler.Problem == HandlerProblem.None))
        {
            AddHandler(handler, machine.Type);
        }

        foreach (EventShape declared in machine.ValidEvents)
        {
            Add(new($"{declared.WireName}({EventShape.Parameter})", declared.WireName, EventShape.Parameter, machine.Type, declared.Type));
        }
    }

    public List<StoredPlace> All { get; } = [];

    /// <summary>The classes, structs and enums.</summary>
    public List<ITypeSymbol> Types { get; } = [];

    public void AddType(ITypeSymbol type)
    {
        if (!_seen.Add(type))
        {
            return;
        }

        TypeShape shape = _types.Classify(type);
        if (shape.Form is TypeForm.Object or TypeForm.Enum or TypeForm.Converted && ContractLines.NameOf(type) is var owner && _named.Add(owner))
        {
            Types.Add(type);
            All.AddRange(MembersOf(shape, owner).Select(WithDeclarations));
        }

        foreach (ITypeSymbol part in shape.Arguments.Concat(_types.SubclassesOf(shape)))
        {
            AddType(part);
        }
    }

    private static IEnumerable<StoredPlace> MembersOf(TypeShape shape, string owner) => shape switch
    {
        { Object.Members: var all } => all.Select(one => new StoredPlace($"{owner}.{one.Name}", owner, one.Name, one.Symbol, one.Type, shape.Type)),
        { Converter: { } one } => [new($"{owner}.{ConverterShape.Member}", owner, ConverterShape.Member, one.Class, one.Surrogate)],
        _ => shape.Type.GetMembers().OfType<IFieldSymbol>().Select(one => new StoredPlace($"{owner}.{one.Name}", owner, one.Name, one, one.Type)),
    };

    private StoredPlace WithDeclarations(StoredPlace member) => member.Holder is INamedTypeSymbol holder
        ? member with { Declarations = [member.Symbol, .. DeclaredAttributes.DeclarationsOfMember(holder, member.Name, _types.Compilation)] }
        : member;

    private void AddHandler(HandlerShape handler, INamedTypeSymbol machine)
    {
        IMethodSymbol[] methods = [.. DeclaredAttributes.DeclarationsOfMethod(machine, handler.Method)];
        foreach (IParameterSymbol parameter in handler.WireParameters)
        {
            Add(new($"{handler.WireName}({parameter.Name})", handler.WireName, parameter.Name, parameter, parameter.Type)
            {
                Declarations = [.. methods.Select(method => method.Parameters[parameter.Ordinal])],
            });
        }

        if (handler.Result is { } result)
        {
            Add(new(handler.WireName + "()", handler.WireName, "", handler.Method, result) { Declarations = [.. methods] });
        }
    }

    private void Add(StoredPlace place)
    {
        All.Add(place);
        AddType(place.Type);
    }
}
