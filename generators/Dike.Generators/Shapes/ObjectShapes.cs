using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>
/// Finds out whether a user type can be written member by member and read back without loss: every instance field, or the property it backs,
/// must be declared in the machine's own project, or else be readable, and settable or matched by a constructor parameter. A type that hides content is refused rather than written in part.
/// </summary>
internal sealed class ObjectShapes(Compilation compilation, INamedTypeSymbol machine)
{
    public const string ConcreteAdvice = "; declare a concrete type";

    /// <summary>The header of an object holds its number of members in a byte whose highest values are taken.</summary>
    public const int MostMembers = 249;

    /// <summary>Whether generated code can name <paramref name="symbol"/>: everywhere in the assembly, or at least inside the machine.</summary>
    public bool IsAccessible(ISymbol symbol) =>
        SymbolNames.IsVisibleIn(compilation, symbol) || compilation.IsSymbolAccessibleWithin(symbol, machine);

    public TypeShape Classify(INamedTypeSymbol type)
    {
        if (type.SpecialType == SpecialType.System_Object)
        {
            return TypeShape.Unsupported(type, "it could hold anything");
        }

        if (type.IsAbstract || type.TypeKind == TypeKind.Interface)
        {
            return TypeShape.Unsupported(type, IsOfBaseLibrary(type) && Substitutes.For(type.Name) is { } substitute
                ? "it is abstract; use " + substitute
                : "it is abstract, and Dike knows no class to restore it as" + ConcreteAdvice);
        }

        if (type.IsValueType && SymbolNames.HasAttribute(type, KnownNames.InlineArray))
        {
            return TypeShape.Unsupported(type, "it is an inline array, of which only the first element is a member; use an array or an ImmutableArray");
        }

        if (HasNoSize(type, TypeClassifier.MaxTypeDepth))
        {
            return TypeShape.Unsupported(type, "it is a struct that contains itself");
        }

        var members = new List<ObjectMember>();
        if (FindMembers(type, members) is { } problem)
        {
            return TypeShape.Unsupported(type, problem);
        }

        members.Sort((left, right) => string.CompareOrdinal(left.Name, right.Name));
        if (members.Count > MostMembers)
        {
            return TypeShape.Unsupported(type, $"it has {members.Count} members; {MostMembers} is the limit");
        }

        if (members.Count == 0 && (type.IsValueType || (type.DeclaringSyntaxReferences.IsEmpty && !(type.IsRecord && WholeTypes.IsSeen(type)))))
        {
            return TypeShape.Unsupported(type, "it has no readable members");
        }

        if (members.Find(member => !member.IsReadable) is { } closed && ClosedTypes.FindObstacle(type) is { } obstacle)
        {
            return TypeShape.Unsupported(type, $"its member {closed.Name} cannot be read from outside, and {obstacle}");
        }

        return WithConstruction(type, members);
    }

    private TypeShape WithConstruction(INamedTypeSymbol type, List<ObjectMember> members)
    {
        // A constructor that takes a private member of another project would leave its writer without a way to it.
        ObjectMember? foreign = members.Find(member => member is { IsReadable: false, Field: null });
        if (((foreign is null ? FindConstruction(type, members) : null) ?? ThroughForeignFields(type, members)) is not { } shape)
        {
            if (foreign is not null)
            {
                return TypeShape.Unsupported(type, $"what it keeps in {foreign.Name} cannot be read from outside, and {OpenedType.Demands}");
            }

            const string Lack = "it has no accessible constructor from which all members can be set, by parameters of their names or by setters";
            return ClosedTypes.FindObstacle(type) is { } reason ? TypeShape.Unsupported(type, $"{Lack}, and {reason}")
                : !ClosedTypes.CanDoWithoutConstructor(type, members) ? TypeShape.Unsupported(type, Lack + OutOfReach(type, members))
                : TypeShape.OfObject(type, new ObjectShape(type.InstanceConstructors[0], [.. members], [], [], []) { IsNeverConstructed = true });
        }

        return shape.IsNeverConstructed ? TypeShape.OfObject(type, shape) : FindRequiredWithoutValue(type, shape) is { } required
            ? TypeShape.Unsupported(type, $"its member {required.Name} is required, but is not written, so a reader has no value for it; remove 'required'")
            : TypeShape.OfObject(type, WithoutOwnCode(shape));
    }

    /// <summary>A constructor is left out where it can be, unless it is the only one and takes nothing: what it checks or computes cannot be seen, and holds only for a new object.</summary>
    private ObjectShape? ThroughForeignFields(INamedTypeSymbol type, List<ObjectMember> members)
    {
        if (members.Exists(member => member.Field is null && IsOverridden(member, type)) || OpenedType.Of(type, members, compilation) is not { } opened)
        {
            return null;
        }

        ObjectShape? constructed = FindConstruction(type, opened.Members);
        return (opened.HasOneConstructor && constructed is { Constructor.Parameters.IsEmpty: true }) || !opened.Members.TrueForAll(member => member.IsOpened)
            ? constructed?.ConstructorMembers.Any(index => opened.Members[index] is { IsReadable: false, Field: null }) == true ? null : constructed
            : new ObjectShape(type.InstanceConstructors.FirstOrDefault() ?? compilation.ObjectType.InstanceConstructors[0], [.. opened.Members], [], [], []) { IsNeverConstructed = true };
    }

    /// <summary>Names the members of another project that neither a setter nor any constructor takes, and says what helps.</summary>
    private string OutOfReach(INamedTypeSymbol type, List<ObjectMember> members)
    {
        string[] taken = [.. type.InstanceConstructors.Where(IsAccessible).SelectMany(constructor => constructor.Parameters).Select(parameter => parameter.Name)];
        string[] left = [.. members.Where(member => member is { IsSettable: false, Field: null } && !taken.Contains(member.Name, StringComparer.OrdinalIgnoreCase)).Select(member => member.Name)];
        return left.Length == 0 && MachineLevels.FieldsOf(type).Count() > members.Count
            ? $"; add 'internal {type.Name}() {{ }}', which runs the initializers of its transient members"
            : left.Length == 0 ? ""
            : $"; give {string.Join(", ", left)} a setter that is public, or internal with InternalsVisibleTo, "
                + "or move the type into the machine's project";
    }

    /// <summary>That does not compile, but can be typed.</summary>
    private static bool HasNoSize(ITypeSymbol type, int depth) => type is INamedTypeSymbol { TypeKind: TypeKind.Struct } value && (depth == 0 || (value.DeclaringSyntaxReferences.IsEmpty || value.IsTupleType
        ? value.Name is "Nullable" or "ValueTuple" or "KeyValuePair" && value.TypeArguments.Any(part => HasNoSize(part, depth - 1))
        : value.GetMembers().Any(member => member is IFieldSymbol { IsStatic: false } field && HasNoSize(field.Type, depth - 1))));

    private static ISymbol? FindRequiredWithoutValue(INamedTypeSymbol type, ObjectShape shape) =>
        MachineLevels.Of(type).SelectMany(level => level.GetMembers()).FirstOrDefault(member =>
            member is IFieldSymbol { IsRequired: true } or IPropertySymbol { IsRequired: true }
            && !shape.Members.Any(written => written.Name == member.Name)
            && !SymbolNames.HasAttribute(shape.Constructor, KnownNames.SetsRequiredMembers));

    /// <summary>
    /// A constructor may store something else than it is given, <c>Id = "order-" + id</c>, and would do so once more with each reading. So the fields of its members are assigned behind it,
    /// and those of all members where a setter runs that is written by hand. Not so an object to which something transient may refer by then, or which may refer back:
    /// in another assembly, whose private fields may not be seen, that is any object.
    /// </summary>
    private static ObjectShape WithoutOwnCode(ObjectShape shape)
    {
        bool runsSetter = shape.InitializerMembers.Any(index => shape.Members[index].RunsCode || HasForeignSetter(shape.Members[index]));
        bool isOfRecord = shape.Constructor.ContainingType.IsRecord && IsPrimary(shape.Constructor);
        return shape with
        {
            FieldMembers =
            [
                .. Enumerable.Range(0, shape.Members.Length).Where(index => shape.FieldMembers.Contains(index)
                    || (shape.Members[index] is { Field: not null } member && (runsSetter || (shape.ConstructorMembers.Contains(index) && !(isOfRecord && IsPositional(member)))) && !IsTied(member))),
            ],
            ConstructorRunsCode = !shape.ConstructorMembers.IsEmpty && !(isOfRecord && shape.Members.All(IsDeclaredHere) && !shape.Constructor.ContainingType.GetMembers().Any(UsesParameters)),
            CorrectedMembers =
            [
                .. Enumerable.Range(0, shape.Members.Length).Where(index => shape.Members[index] is { ForeignField: not null, HasIdentity: false } && !shape.FieldMembers.Contains(index)
                    && (runsSetter || shape.ConstructorMembers.Contains(index))),
            ],
        };

        static bool IsTied(ObjectMember member) => member.IsReadable && member.HasIdentity && member.MayFeedTransients;

        bool IsDeclaredHere(ObjectMember member) => SymbolEqualityComparer.Default.Equals(member.Symbol.ContainingType, shape.Constructor.ContainingType);

        bool UsesParameters(ISymbol member) => member is IFieldSymbol { IsImplicitlyDeclared: false } or IPropertySymbol { IsImplicitlyDeclared: false }
            && ObjectMember.InitializerOf(member) is { } initializer && shape.Constructor.Parameters.Any(parameter => MemberComparers.Mentions(initializer, parameter.Name));

        bool IsPositional(ObjectMember member) => IsDeclaredHere(member) && member.Symbol.DeclaringSyntaxReferences.Any(reference => reference.GetSyntax() is ParameterSyntax);
    }

    public static bool HasForeignSetter(ObjectMember member) => member.Field is null && HasSetterByHand(member.Symbol);

    /// <summary>Of another project an editor sees that in the source, a build by an attribute.</summary>
    public static bool HasSetterByHand(ISymbol member) => member is IPropertySymbol { SetMethod: { } setter } && (member.DeclaringSyntaxReferences.IsEmpty
        ? !SymbolNames.HasAttribute(setter, KnownNames.CompilerGenerated)
        : setter.DeclaringSyntaxReferences.Any(code => code.GetSyntax() is AccessorDeclarationSyntax and not { Body: null, ExpressionBody: null }));

    private string? FindMembers(INamedTypeSymbol type, List<ObjectMember> members)
    {
        for (INamedTypeSymbol? level = type; level is { SpecialType: not (SpecialType.System_Object or SpecialType.System_ValueType) }; level = level.BaseType)
        {
            if (SymbolEqualityComparer.Default.Equals(level.ContainingAssembly, compilation.ObjectType.ContainingAssembly) || IsOfBaseLibrary(level))
            {
                return $"its part {level.Name} belongs to the base library and hides its content{(Substitutes.For(level.Name) is { } other ? "; use " + other : "")}";
            }

            if (HiddenFields.FindWithTransientField(level, compilation) is { } marked)
            {
                return $"in another project [Transient] must stand on the property {marked}, not on its field";
            }

            var own = new List<ObjectMember>();
            if (FindOwn(level, own) is { } problem)
            {
                return problem;
            }

            if (own.Find(member => IsHidden(member, type) || (!member.IsReadable && members.Exists(other => other.Name == member.Name))) is { } covered)
            {
                return $"its member {covered.Name} hides the one of its base class {level.Name}, and members are known by name; rename one of them";
            }

            // What is there already overrides the one here. An override without a field of its own is code in front of this one's.
            members.AddRange([.. own.Where(member => !members.Exists(other => other.Name == member.Name)).Select(member => member with
            {
                RunsCode = member.Field is not null && (ObjectMember.HasAccessorBody(member.Symbol) || IsOverridden(member, type)),
                ForeignField = member.Field is not null || IsOverridden(member, type) ? null : member.ForeignField
                    ?? HiddenFields.CompiledFieldOf(member.Symbol, compilation),
                Owner = type,
            })]);
        }

        return null;
    }

    /// <summary>The members that one level declares. Of those that another project keeps to itself an editor sees all and a build none, so both take them from the whole type.</summary>
    private string? FindOwn(INamedTypeSymbol level, List<ObjectMember> own)
    {
        string? problem = level.GetMembers().Select(member => FindMember(member, own)).ToList().Find(found => found is not null)
            ?? (HiddenFields.Find(level, own, compilation) is { } hidden ? $"what it keeps in {hidden} cannot be read from outside" : null);
        return problem is null || SymbolEqualityComparer.Default.Equals(level.ContainingAssembly, machine.ContainingAssembly) ? problem : PrivateMembers.AddTo(own, level, problem, compilation);
    }

    private static bool IsHidden(ObjectMember member, INamedTypeSymbol level) =>
        !SymbolEqualityComparer.Default.Equals(level, member.Level) && (level.GetMembers(member.Name).Any(other => !other.IsOverride) || IsHidden(member, level.BaseType!));

    private static bool IsOverridden(ObjectMember member, INamedTypeSymbol level) =>
        !SymbolEqualityComparer.Default.Equals(level, member.Level) && (!level.GetMembers(member.Name).IsEmpty || IsOverridden(member, level.BaseType!));

    private string? FindMember(ISymbol member, List<ObjectMember> members)
    {
        if (member.IsStatic || SymbolNames.HasAttribute(member, KnownNames.TransientAttribute))
        {
            return null;
        }

        return member switch
        {
            IFieldSymbol { AssociatedSymbol: IPropertySymbol property } field => AddProperty(property, field, members),
            IFieldSymbol field when IfOwn(field) is not null && field.Name.EndsWith(">P", StringComparison.Ordinal) => AddCaptured(field, members),
            // The compiler shows the private fields of a struct of another assembly too; one that backs a property counts with the property.
            IFieldSymbol { DeclaringSyntaxReferences.IsEmpty: true, CanBeReferencedByName: false } => null,
            IFieldSymbol { IsImplicitlyDeclared: false } field => AddField(field, members),
            IPropertySymbol property when IsAutomaticInMetadata(property) => AddProperty(property, null, members),
            _ => null,
        };
    }

    private string? AddProperty(IPropertySymbol property, IFieldSymbol? field, List<ObjectMember> members)
    {
        if (SymbolNames.HasAttribute(property, KnownNames.TransientAttribute))
        {
            return null;
        }

        bool isReadable = property is { IsIndexer: false, GetMethod: { } getter } && IsAccessible(property) && IsAccessible(getter);
        if (!isReadable && (IfOwn(field) is null || !property.CanBeReferencedByName))
        {
            return $"its property {property.Name} cannot be read from outside";
        }

        bool settable = isReadable && property.SetMethod is { } setter && IsAccessible(setter);
        members.Add(new ObjectMember(property, property.Type, settable, property.IsRequired, IfOwn(field)) { IsReadable = isReadable });
        return null;
    }

    /// <summary>The field in which the compiler keeps a parameter of a primary constructor.</summary>
    private static string? AddCaptured(IFieldSymbol field, List<ObjectMember> members)
    {
        string name = WholeTypes.SourceNameOf(field);
        members.Add(new ObjectMember(field, field.Type, IsSettable: false, IsRequired: false, field) { Name = name, IsReadable = false });
        return null;
    }

    private string? AddField(IFieldSymbol field, List<ObjectMember> members)
    {
        bool isReadable = IsAccessible(field);
        if (!isReadable && IfOwn(field) is null)
        {
            return $"its field {field.Name} cannot be read from outside";
        }

        if (field.IsFixedSizeBuffer || field.RefKind != RefKind.None)
        {
            return $"its field {field.Name} is a buffer or a reference";
        }

        members.Add(new ObjectMember(field, field.Type, isReadable && !field.IsReadOnly, field.IsRequired, IfOwn(field)) { IsReadable = isReadable });
        return null;
    }

    private IFieldSymbol? IfOwn(IFieldSymbol? field) => SymbolEqualityComparer.Default.Equals(field?.ContainingAssembly, machine.ContainingAssembly) ? field : null;

    private ObjectShape? FindConstruction(INamedTypeSymbol type, List<ObjectMember> members)
    {
        ImmutableArray<IMethodSymbol> constructors =
        [
            .. type.InstanceConstructors
                .OrderByDescending(constructor => constructor.Parameters.Length)
                .ThenBy(constructor => constructor, SymbolNames.ByDisplay),
        ];
        if (constructors.Any(constructor => IsPrimaryOfClass(constructor, type) && Match(constructor, members) is null))
        {
            return null;
        }

        constructors = constructors.RemoveAll(IsOutranked);
        IMethodSymbol? empty = constructors.FirstOrDefault(constructor => constructor.Parameters.IsEmpty);
        if (empty is not null && IsAccessible(empty) && members.All(member => member.IsSettable))
        {
            return Match(empty, members);
        }

        // A member that is only set through its field has what the constructor made up until then, so a constructor that takes it is preferred.
        ObjectShape[] ways = [.. constructors.Where(IsAccessible).Select(constructor => Match(constructor, members)).OfType<ObjectShape>()];
        return Array.Find(ways, way => way.FieldMembers.IsEmpty) ?? ways.FirstOrDefault();
    }

    private static ObjectShape? Match(IMethodSymbol constructor, List<ObjectMember> members)
    {
        var indices = new List<int>();
        foreach (IParameterSymbol parameter in constructor.Parameters)
        {
            int index = IndexOf(parameter, members, StringComparison.Ordinal) is >= 0 and int exact ? exact : IndexOf(parameter, members, StringComparison.OrdinalIgnoreCase);
            if (index < 0 || indices.Contains(index) || parameter.RefKind is not (RefKind.None or RefKind.In))
            {
                return null;
            }

            indices.Add(index);
        }

        // A required member must stand in the initializer even if the constructor has set it. A setter may check its value against the plain members, so it runs behind them.
        ILookup<bool, int> bySetter = Enumerable.Range(0, members.Count).Where(index => !indices.Contains(index) || members[index].IsRequired).ToLookup(index => members[index].IsSetByInitializer);
        return bySetter[false].All(index => members[index] is { IsRequired: false } and ({ Field: not null } or { IsOpened: true }))
            ? new ObjectShape(constructor, [.. members], [.. indices], [.. bySetter[true].OrderBy(index => members[index].RunsCode)], [.. bySetter[false]])
            : null;
    }

    private static int IndexOf(IParameterSymbol parameter, List<ObjectMember> members, StringComparison comparison) =>
        members.FindIndex(member => string.Equals(member.Name, parameter.Name, comparison) && SymbolEqualityComparer.Default.Equals(member.Type, parameter.Type));

    /// <summary>Whether a call of the constructor may go to another one, by <c>[OverloadResolutionPriority]</c>.</summary>
    private bool IsOutranked(IMethodSymbol constructor) => constructor.ContainingType.InstanceConstructors is { Length: > 1 } all && all.Any(other =>
        HandlerShapes.PriorityOf(other) > HandlerShapes.PriorityOf(constructor)
        && other.Parameters.Count(parameter => !parameter.IsOptional && !parameter.IsParams) <= constructor.Parameters.Length
        && (other.Parameters.Length >= constructor.Parameters.Length || other.Parameters.Any(parameter => parameter.IsParams))
        && constructor.Parameters.Zip(other.Parameters, (given, taken) => taken.IsParams || compilation.HasImplicitConversion(given.Type, taken.Type)).All(fits => fits));

    /// <summary>A primary constructor's parameter that is no member may be captured: content that nobody can read from outside.</summary>
    private static bool IsPrimaryOfClass(IMethodSymbol constructor, INamedTypeSymbol type) =>
        !type.IsRecord && constructor.Parameters.Length > 0 && IsPrimary(constructor);

    public static bool IsPrimary(IMethodSymbol constructor) =>
        !constructor.IsImplicitlyDeclared && constructor.DeclaringSyntaxReferences.Any(reference => reference.GetSyntax() is TypeDeclarationSyntax);

    public static bool IsAutomaticInMetadata(IPropertySymbol property) =>
        property.DeclaringSyntaxReferences.IsEmpty
        && !property.IsImplicitlyDeclared
        && property is { Name: not KnownNames.EqualityContract, GetMethod: { } getter }
        && SymbolNames.HasAttribute(getter, KnownNames.CompilerGenerated);

    public static bool IsOfBaseLibrary(INamedTypeSymbol type)
    {
        string space = SymbolNames.NameOf(type.ContainingNamespace);
        return type.DeclaringSyntaxReferences.IsEmpty && (space == "System" || space.StartsWith("System.", StringComparison.Ordinal));
    }
}
