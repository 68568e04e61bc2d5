using Dike.Compatibility;

namespace Dike.Generators.Models;

/// <summary>What a machine's schema holds beside its contract.</summary>
/// <param name="Notes">The notes that need no codec.</param>
/// <param name="Methods">The migration methods, once for each member that they convert.</param>
/// <param name="Fault">A misuse of the attributes, or null.</param>
internal sealed record MigrationModel(EquatableArray<SchemaNote> Notes, EquatableArray<MigrationMethodModel> Methods, string? Fault)
{
    public static readonly MigrationModel None = new(new([]), new([]), null);

    /// <summary>Whether contract files give the members their ids.</summary>
    public bool IsRecorded { get; init; }

    public IEnumerable<string> ValuesOf(string kind, string place) =>
        Notes.Where(note => note.Kind == kind && note.Place == place).Select(note => note.Value);

    /// <summary>Whether a method gives the value for data that lacks the member.</summary>
    public bool Initializes(string place) => Methods.Any(method => method.Place == place && method.ParameterCodec is null);
}

/// <summary>A method with <c>[Migrate]</c>.</summary>
/// <param name="Place">The member; see <see cref="SchemaNote"/>.</param>
/// <param name="Class">The class that declares the method, as generated code spells it.</param>
/// <param name="Name">Its name, escaped where it is a keyword.</param>
/// <param name="ParameterCodec">Null if it has no parameter.</param>
/// <param name="ResultCodec">The codec of what it returns.</param>
/// <param name="Notes">The notes about it, with places relative to that of its parameter.</param>
internal sealed record MigrationMethodModel(
    string Place, string Class, string Name, string? ParameterCodec, string ResultCodec, EquatableArray<SchemaNote> Notes)
{
    /// <summary>Whether its place is a type or the state, and no member.</summary>
    public bool IsForObject { get; init; }

    public bool IsReverse { get; init; }
}

/// <summary>The value of a member in data from before it was added.</summary>
/// <param name="Code">An expression, <c>default</c>, <see cref="SchemaNote.Empty"/> or <see cref="SchemaNote.Unknown"/>.</param>
/// <param name="IsChecked">Whether the expression is known to be deterministic.</param>
/// <param name="MakesOwner">Whether the expression makes an object whose member has the value.</param>
internal sealed record InitialModel(string Code, bool IsChecked = true, bool MakesOwner = false);
