using System.Collections.Immutable;

namespace Dike.Generators.Tests.Migration.Property;

internal enum Shape
{
    Number,
    Text,
    Enum,
    Record,
    List,
    Map,
}

/// <summary>How one build writes a number: its amount times the scale, and divided by 100 if it is in euros.</summary>
internal sealed record Form(string Name, string Type, int Scale = 1, bool IsEuros = false)
{
    public bool HasUnitOf(Form other) => (Scale, IsEuros) == (other.Scale, other.IsEuros);
}

/// <summary>A member or enum value. Its id stays the same in all builds, and its last form is the current one.</summary>
/// <param name="Id">Its identity in the model.</param>
/// <param name="Shape">Its type.</param>
/// <param name="Forms">Its history, as far as the attributes tell it.</param>
/// <param name="Parts">The members of its record, or the values of its enum in their order.</param>
internal sealed record Member(int Id, Shape Shape, ImmutableList<Form> Forms, ImmutableList<Member> Parts)
{
    public bool IsFlags { get; init; }

    /// <summary>Whether the last change of its type was made without an attribute.</summary>
    public bool IsUndeclared { get; init; }

    public Form Now => Forms[^1];

    public bool HasMembers => Shape is Shape.Record or Shape.List or Shape.Map;

    public IEnumerable<Member> All => HasMembers ? Parts.SelectMany(part => part.All).Prepend(this) : [this];

    public Member Replace(int id, Func<Member, Member> edit) =>
        Id == id ? edit(this) : this with { Parts = Parts.ConvertAll(part => part.Replace(id, edit)) };
}

/// <param name="Root">Its members are the state, the parameters of a command and an effect, and the members of a result and an event.</param>
/// <param name="Removed">What the machine lists as removed.</param>
/// <param name="Edit">What led to this build.</param>
internal sealed record Build(Member Root, ImmutableList<string> Removed, string Edit)
{
    public bool IsForgetful => Edit.StartsWith("forget", StringComparison.Ordinal);

    public bool HasMethod => Edit is "rescale" or "to euros";
}
