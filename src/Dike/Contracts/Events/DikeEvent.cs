namespace Dike;

/// <summary>An event that a committed command has published.</summary>
/// <param name="key">The key of that command.</param>
/// <param name="data">What it has published.</param>
public sealed class DikeEvent(string key, object? data)
{
    /// <summary>The key of the command that published it.</summary>
    public string Key => key;

    /// <summary>What was published. Null if the reader's build is too old to know the <see cref="Type"/>.</summary>
    /// <remarks>A consumer that starts from the current states first gets a copy of each key's machine here.</remarks>
    public object? Data => data;

    /// <summary>The name under which its type is declared.</summary>
    public string Type { get; init; } = data?.GetType().Name ?? "";

    /// <summary>The ring of the key.</summary>
    public string Ring { get; init; } = "";

    /// <summary>Unique, and the same at every delivery, also after a restore.</summary>
    public Guid Id { get; init; }

    /// <summary>Greater than that of every earlier event of the key. It is not consecutive, and other partitions may have the same.</summary>
    public long Sequence { get; init; }

    /// <summary>The log time of the commit.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>Continues the same feed after this event. Safe in a URL. Empty for a consumer, whose position Dike keeps.</summary>
    public string Cursor { get => field ?? CursorAfter?.Invoke(Sequence) ?? ""; init; }

    /// <summary>Deferred, because the cursor of a ring grows with its partitions.</summary>
    internal Func<long, string>? CursorAfter { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Key}: {Data ?? Type}";
}
