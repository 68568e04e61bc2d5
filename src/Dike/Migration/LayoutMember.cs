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

    /// <summary>Whether it is a parameter that callers may omit.</summary>
    public bool HasDefault { get; init; }

    /// <summary>See <see cref="Compatibility.SchemaNote.Claim"/>.</summary>
    public string[] Claims { get; init; } = [];

    public MigrationMethod[] Migrations { get; init; } = [];

    /// <summary>The methods that convert it back to an earlier type.</summary>
    public MigrationMethod[] Reversals { get; init; } = [];

    /// <summary>Deferred, because the layout of a recursive type is incomplete while its members are read.</summary>
    public Func<InitialValue?> FindInitial { get; init; } = () => null;
}

/// <summary>A method with <see cref="MigrateAttribute"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Old">The earlier type, which it takes, or which a reverse method returns.</param>
/// <param name="Step">Null in the schema of another build.</param>
internal sealed record MigrationMethod(string Name, Layout Old, MigrationStep? Step)
{
    /// <summary>See <see cref="Compatibility.SchemaNote.Body"/>. Empty if it is not known.</summary>
    public string Body { get; init; } = "";

    /// <summary>See <see cref="MigrateAttribute.From"/>. Empty for all names.</summary>
    public string[] From { get; init; } = [];
}

/// <summary>A method with <see cref="MigrateAttribute"/> for a whole object.</summary>
/// <param name="Method">The method.</param>
/// <param name="Gives">The type that it returns.</param>
/// <param name="IsReverse">Whether it makes the earlier form.</param>
internal sealed record ObjectMethod(MigrationMethod Method, Layout Gives, bool IsReverse)
{
    public Layout Takes => Method.Old;
}
