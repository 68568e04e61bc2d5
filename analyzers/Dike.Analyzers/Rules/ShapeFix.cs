using System.Collections.Immutable;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>What would mend a fault of shape. A rule knows why it reports, so it names the edit; the fixes only make it.</summary>
internal enum ShapeEdit
{
    None,
    MakeSynchronous,
    MarkTransient,
    RemoveStatic,
    RemoveAbstract,
    MakePublic,
    PassByValue,
    OwnWireName,
    MakeClass,
    AddConstructor,
}

/// <summary>Carries a <see cref="ShapeEdit"/> from a rule to its fix.</summary>
internal static class ShapeFix
{
    public const string Property = "Edit";

    public static ImmutableDictionary<string, string?> Of(ShapeEdit edit) => ImmutableDictionary<string, string?>.Empty.Add(Property, edit.ToString());

    /// <summary>None for a member of a base class: its diagnostic stands at the machine's name.</summary>
    public static ImmutableDictionary<string, string?> Of(ShapeEdit edit, MachineShape machine, ISymbol member) =>
        Of(SymbolEqualityComparer.Default.Equals(member.ContainingType, machine.Type) ? edit : ShapeEdit.None);
}
