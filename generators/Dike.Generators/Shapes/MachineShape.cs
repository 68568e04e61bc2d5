using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>What is wrong with a machine as a whole; the analyzers have one diagnostic for each.</summary>
internal enum MachineProblem
{
    None,
    NotPartial,
    Generic,
    FileLocal,
    Static,
    Struct,
    Abstract,
    HasBaseClass,
    NoEmptyConstructor,
    HiddenState,
    ReservedName,
    OnRestoredTaken,
    WireName,
    ClientName,
    ClientNameTaken,
    Version,
    StateType,
    SnapshotType,
    SeveralSnapshots,
}

/// <summary>A member of the replicated state.</summary>
/// <param name="Field">Of the machine's own class or a base class.</param>
/// <param name="IsForeign">Whether that stands in another project, so that no code of it may be looked at: a build would not see it.</param>
/// <param name="Problem">Why it is not serializable; null if it is.</param>
internal sealed record StateMember(LevelField Field, bool IsForeign, string? Problem)
{
    public string Name => Field.Name;

    public bool IsReadOnly => Field.Symbol.IsReadOnly;
}

/// <summary>
/// A class marked as state machine, as generator and analyzers understand it: identity, state members and handlers, each with what is wrong with it.
/// Holds symbols, so it lives only while one machine is parsed.
/// </summary>
internal sealed class MachineShape
{
    private const string ViewProblem = "it may be a view of another member, which a restore would cut off from that; make the view in a getter, or use an ImmutableArray";

    private MachineShape(INamedTypeSymbol type, AttributeData attribute, TypeClassifier types)
    {
        Type = type;
        Types = types;
        WireName = SymbolNames.WireNameOf(type, attribute);
        ClientName = SymbolNames.ClientNameOf(type, attribute);
        TakenName = ClientNames.TypesOf(ClientName).FirstOrDefault(IsTaken);
        Scope = SymbolNames.NamedArgument(attribute, "Scope", 0);
        Version = SymbolNames.NamedArgument(attribute, "Version", 1);
        MinVersion = SymbolNames.NamedArgument(attribute, "MinVersion", 1);
        Snapshots = SnapshotShape.Find(type, types);
        BaseProblem = MachineLevels.FindProblem(type, types.Compilation);
        Fields =
        [
            .. MachineLevels.Of(type).Concat(BaseProblem is null ? MachineLevels.ForeignOf(type) : [])
                .SelectMany(level => WholeTypes.FieldsOf(level, types.Compilation)).OrderBy(field => field.Name, StringComparer.Ordinal),
        ];
        State = Snapshots.IsEmpty ? FindState() : [];
        Handlers = new HandlerShapes(types, type).Find();
        Events = EventShape.Find(this);
    }

    public INamedTypeSymbol Type { get; }

    public TypeClassifier Types { get; }

    public string WireName { get; }

    /// <summary>The name of accessor and interface, the latter with a leading <c>I</c>.</summary>
    public string ClientName { get; }

    public int Scope { get; }

    public int Version { get; }

    public int MinVersion { get; }

    /// <summary>Why it cannot derive from what it does; null if it can.</summary>
    public string? BaseProblem { get; }

    /// <summary>Those of all its levels, whether they are state or not, in ordinal order of names.</summary>
    public ImmutableArray<LevelField> Fields { get; }

    /// <summary>In ordinal order of names; empty if the machine exports its state itself.</summary>
    public ImmutableArray<StateMember> State { get; }

    /// <summary>What the machine exports itself: one if it does, none otherwise.</summary>
    public ImmutableArray<SnapshotShape> Snapshots { get; }

    /// <summary>In ordinal order of wire names, the faulty ones included.</summary>
    public ImmutableArray<HandlerShape> Handlers { get; }

    /// <summary>The faulty ones included.</summary>
    public ImmutableArray<EventShape> Events { get; }

    public IEnumerable<EventShape> ValidEvents => Events.Where(one => one.Problem is null);

    public MachineProblem Problem { get; private set; }

    /// <summary>For the message: the member or name at fault.</summary>
    public string Detail { get; private set; } = "";

    /// <summary>Whether generated code can add a part to the class at all.</summary>
    public bool CanBeExtended => Problem is not (MachineProblem.NotPartial or MachineProblem.Generic or MachineProblem.FileLocal or MachineProblem.Static or MachineProblem.Struct);

    /// <summary>A type that would be generated and that the user has already, or null.</summary>
    public string? TakenName { get; }

    public bool HasStateCollections => State.Any(member => StateCollectionRules.Is(member.Field.Type));

    /// <summary>Whether it has fields that are no members of the state.</summary>
    public bool HasOtherFields => Fields.Length > State.Length;

    /// <summary>Whether no partial <c>OnRestored</c> can be declared: it has or inherits an ordinary one, which is called in its place, or has something else of that name, which is a fault.</summary>
    public bool OmitsPartialOnRestored => MisusesOnRestored || (MachineLevels.OnRestoredOf(Type) is { } found && (!SymbolEqualityComparer.Default.Equals(found.ContainingType, Type)
        || found.DeclaringSyntaxReferences.All(reference => reference.GetSyntax() is MethodDeclarationSyntax method && !method.Modifiers.Any(SyntaxKind.PartialKeyword))));

    private bool MisusesOnRestored =>
        Type.Name == KnownNames.OnRestored || Type.GetMembers(KnownNames.OnRestored).Any(member => member is not IMethodSymbol or IMethodSymbol { IsStatic: true, Parameters.IsEmpty: true, Arity: 0 })
        || Handlers.Any(handler => handler.Method is { Name: KnownNames.OnRestored, Parameters.IsEmpty: true });

    public static MachineShape Of(INamedTypeSymbol type, AttributeData attribute, Compilation compilation)
    {
        var shape = new MachineShape(type, attribute, new TypeClassifier(compilation, type));
        (shape.Problem, shape.Detail) = shape.Check();
        return shape;
    }

    /// <summary>Whether the user has a type of this name beside the machine.</summary>
    public bool IsTaken(string name) => Type.ContainingNamespace.GetTypeMembers(name).Any(TakesTheName);

    private (MachineProblem Problem, string Detail) Check()
    {
        if (FindUnextendable() is var unextendable and not MachineProblem.None)
        {
            return (unextendable, Type.Name);
        }

        if (State.FirstOrDefault(member => member.Problem is not null) is { } faulty)
        {
            return (MachineProblem.StateType, $"{faulty.Name}: {faulty.Problem}");
        }

        if (Snapshots.FirstOrDefault(snapshot => snapshot.Problem is not null) is { } unserializable)
        {
            return (MachineProblem.SnapshotType, unserializable.Problem!);
        }

        MachineProblem problem = this switch
        {
            { Snapshots.Length: > 1 } => MachineProblem.SeveralSnapshots,
            { Type.IsAbstract: true } => MachineProblem.Abstract,
            _ when BaseProblem is not null => MachineProblem.HasBaseClass,
            _ when HasHiddenState() => MachineProblem.HiddenState,
            _ when !HasEmptyConstructor() => MachineProblem.NoEmptyConstructor,
            _ when Type.Name == KnownNames.PrivateClass || !Type.GetMembers(KnownNames.PrivateClass).All(IsGenerated) => MachineProblem.ReservedName,
            _ when MisusesOnRestored => MachineProblem.OnRestoredTaken,
            _ when !WireNames.IsLegal(WireName) => MachineProblem.WireName,
            _ when !SyntaxFacts.IsValidIdentifier(ClientName) => MachineProblem.ClientName,
            _ when TakenName is not null => MachineProblem.ClientNameTaken,
            _ when Version < 1 || MinVersion < 1 || MinVersion > Version => MachineProblem.Version,
            _ => MachineProblem.None,
        };
        return (problem, problem is MachineProblem.ClientName or MachineProblem.ClientNameTaken ? ClientName : WireName);
    }

    private MachineProblem FindUnextendable()
    {
        if (Type.IsStatic || Type.TypeKind != TypeKind.Class)
        {
            return Type.IsStatic ? MachineProblem.Static : MachineProblem.Struct;
        }

        for (INamedTypeSymbol? level = Type; level is not null; level = level.ContainingType)
        {
            if (level.Arity > 0 || level.IsFileLocal)
            {
                return level.IsFileLocal ? MachineProblem.FileLocal : MachineProblem.Generic;
            }

            bool partial = level.DeclaringSyntaxReferences.All(reference =>
                reference.GetSyntax() is TypeDeclarationSyntax declaration && declaration.Modifiers.Any(SyntaxKind.PartialKeyword));
            if (!partial)
            {
                return MachineProblem.NotPartial;
            }
        }

        return MachineProblem.None;
    }

    /// <summary>Parameters of a primary constructor may be captured, and what is captured is no field that anybody could read.</summary>
    private bool HasHiddenState() => MachineLevels.Of(Type).SelectMany(level => level.InstanceConstructors)
        .Any(constructor => constructor.Parameters.Length > 0 && ObjectShapes.IsPrimary(constructor));

    /// <summary>A required member would have to be set by whoever makes the machine, and the runtime cannot know to what.</summary>
    private bool HasEmptyConstructor() =>
        Type.InstanceConstructors.Any(constructor => constructor.Parameters.IsEmpty)
        && !MachineLevels.MembersOf(Type).Any(member => member is IFieldSymbol { IsRequired: true } or IPropertySymbol { IsRequired: true });

    private bool TakesTheName(INamedTypeSymbol other) =>
        other.Arity == 0 && !other.IsFileLocal && SymbolEqualityComparer.Default.Equals(other.ContainingAssembly, Type.ContainingAssembly) && !IsGenerated(other);

    /// <summary>Analyzers see what the generator has made for the machine, which does not take its own name.</summary>
    private static bool IsGenerated(ISymbol symbol) => SymbolNames.FindAttribute(symbol, KnownNames.GeneratedCode)?.ConstructorArguments.FirstOrDefault().Value is KnownNames.Generator;

    /// <summary>In the machine's own project the analyzers see what it is made of.</summary>
    private bool MayBeAView(LevelField field) =>
        field is { Symbol.IsReadOnly: true, Type.Name: "IReadOnlyList" or "IReadOnlyCollection" or "IEnumerable" or "Memory" or "ReadOnlyMemory" }
        && Fields.Any(other => !SymbolEqualityComparer.Default.Equals(other.Level.ContainingAssembly, Type.ContainingAssembly) && other.Type is IArrayTypeSymbol or { Name: "List" }
            && Types.Compilation.HasImplicitConversion(Types.Classify(other.Type).Arguments.FirstOrDefault(), ((INamedTypeSymbol)field.Type).TypeArguments.FirstOrDefault()));

    private string? FindProblem(LevelField field, bool isForeign) => StateCollectionRules.Is(field.Type)
        ? StateCollectionRules.FindProblem(field, this)
        : Types.FindProblem(field.Type, inState: true)
            ?? (!isForeign ? InterfaceMembers.FindProblem(field.Declared, Types.Classify(field.Type)) : MayBeAView(field) ? ViewProblem : null);

    /// <summary>A base class that is refused has its one diagnostic for that. So has a primary constructor, whatever the type of its parameter.</summary>
    private ImmutableArray<StateMember> FindState()
    {
        StateMember[] members =
        [
            .. from field in Fields
               let isForeign = !SymbolEqualityComparer.Default.Equals(field.Level.ContainingAssembly, Type.ContainingAssembly)
               where !field.IsTransient && (isForeign || !field.IsCaptured)
               select new StateMember(field, isForeign, FindProblem(field, isForeign)),
        ];

        // The order is stable, so a member of the machine's own class comes before one of the same name in a base class.
        for (int index = 1; index < members.Length; index++)
        {
            if (members[index].Name == members[index - 1].Name)
            {
                string owner = members[index].Field.Level.Name;
                members[index] = members[index] with { Problem = $"the base class {owner} has a member of the same name, and the state knows members by name; rename one of them" };
            }
        }

        return [.. members];
    }
}
