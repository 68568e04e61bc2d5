namespace Dike.Migration;

/// <summary>A member, parameter, tuple element, enum value or subclass in a <see cref="Migration.Layout"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its id, value or tag.</param>
/// <param name="Place">See <see cref="Compatibility.SchemaNote"/>.</param>
/// <param name="Layout">Its type.</param>
internal sealed record LayoutMember(string Name, decimal Id, string Place, Layout Layout)
{
    /// <summary>Whether it is left out while it and all later members have their initial values.</summary>
    public bool IsAppended { get; init; }

    /// <summary>Whether it is a parameter of a nullable reference type.</summary>
    public bool TakesNull { get; init; }

    /// <summary>See <see cref="Compatibility.SchemaNote.Unrecorded"/>.</summary>
    public bool IsUnrecorded { get; init; }

    public string[] OldNames { get; init; } = [];

    public MigrationMethod[] Migrations { get; init; } = [];

    /// <summary>Deferred, because the layout of a recursive type is incomplete while its members are read.</summary>
    public Func<InitialValue?> FindInitial { get; init; } = () => null;
}

/// <summary>A method with <see cref="MigrateAttribute"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Parameter">The type that it takes.</param>
/// <param name="Step">Null in a client, and in the schema of another build.</param>
internal sealed record MigrationMethod(string Name, Layout Parameter, MigrationStep? Step);
