using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>A readonly member looks like a constant, but each key stores the value that it had when the key was created.</summary>
internal static class DIKE0084_ConstantIsStored
{
    public const string Id = "DIKE0084";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Constant is stored as state",
        "'{0}' never changes, but each key stores its own copy, so editing the value would not affect existing keys; make it {1}, "
            + "or remove readonly if each key should keep its own value",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Readonly fields and get-only properties of a machine are state. A restore replaces their initial values with the stored ones.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>An initializer with a fault of its own is no constant, and keeps that one diagnostic. Nor is a member of a generic type.</summary>
    public static IEnumerable<Diagnostic> Check(MachineShape machine, DeterminismEngine engine, CheckOptions options) =>
        from member in machine.State
        where member is { IsReadOnly: true, IsForeign: false, Problem: null }
        let declared = member.Field.Declared
        where declared.IsStored() && declared is not IPropertySymbol { SetMethod: not null } && !declared.CanBeOverridden()
        where declared.OriginalDefinition.TypeOfValue().IsSame(member.Field.Type)
        let value = (ObjectMember.InitializerOf(declared) as EqualsValueClauseSyntax)?.Value
        where value is not null && !Mutability.CanChange(member.Field.Type)
        where machine.Types.Classify(member.Field.Type) is not { Object.Members.IsEmpty: true, Type.IsSealed: true }
        where IsImmutable(member.Field.Type, machine.Types, new(SymbolEqualityComparer.Default))
        where !IsAssigned(declared.OriginalDefinition, engine) && !IsMigrated(member, machine)
        where !new RootCheck(engine, declared.OriginalDefinition, options).Findings(new(() => false)).Any(one => one.Verdict < Verdict.Info)
        let isConstant = engine.Bodies.ModelOf(value.SyntaxTree).GetConstantValue(value).HasValue && FitsConst(member.Field.Type)
        select Diagnostic.Create(Descriptor, MachineLocation.Of(machine, declared), member.Name, isConstant ? "const" : "static readonly");

    public static bool FitsConst(ITypeSymbol type) =>
        type is { TypeKind: TypeKind.Enum } or { SpecialType: >= SpecialType.System_Boolean and <= SpecialType.System_String };

    /// <summary>The codecs know the subclasses behind a declared type, and the setters that another assembly hides.</summary>
    private static bool IsImmutable(ITypeSymbol type, TypeClassifier types, HashSet<ITypeSymbol> seen)
    {
        TypeShape shape = types.Classify(type);
        bool isFixed = SharingRules.Of(shape, types) == Sharing.Free
            || Views.IsSequence(type) || type.Name is "IReadOnlySet" or "IReadOnlyDictionary";
        return isFixed && shape.Form != TypeForm.Packable
            && shape.Arguments.Concat(types.SubclassesOf(shape)).Where(seen.Add).All(part => IsImmutable(part, types, seen));
    }

    private static bool IsAssigned(ISymbol member, DeterminismEngine engine) => member.ContainingType.GetMembers()
        .Where(code => code is IMethodSymbol { MethodKind: MethodKind.Constructor } or IMethodSymbol { IsInitOnly: true })
        .SelectMany(code => engine.BodyOf(code)).SelectMany(body => engine.Bodies.UsesOf(member, body))
        .Any(use => use.Assignment() is not null || (use.Type is { IsValueType: true, IsReadOnly: false } && use.Parent.Receiver() == use));

    /// <summary>A migration gives each key a value of its own.</summary>
    private static bool IsMigrated(StateMember member, MachineShape machine) => MachineLevels.MembersOf(machine.Type)
        .SelectMany(method => DeclaredAttributes.On(method, KnownNames.MigrateAttribute))
        .Select(attribute => attribute.ConstructorArguments.FirstOrDefault())
        .Any(name => name.Kind == TypedConstantKind.Primitive && member.Name.Equals(name.Value));
}
