namespace Dike.Release;

/// <summary>The keys and items of one stage of <see cref="ShopData"/>. Each ring uses the same keys.</summary>
internal sealed record ShopStage(string Key)
{
    /// <summary>Does not exist while the release runs, so messages to it stay pending.</summary>
    public const string MissingRing = "missing";

    public static ShopStage[] All { get; } = [new("snapshot"), new("tail")];

    /// <summary>The key of the prepared transaction.</summary>
    public string Locked => $"{Key}-locked";

    public string Debtor => $"{Key}-debtor";

    /// <summary>Its effect and its message are done, and must not be done again.</summary>
    public Item Done => new($"done-{Key}", 100);

    /// <summary>Its effect and its message are pending.</summary>
    public Item Held => new($"{Outside.Held}-{Key}", 20);

    /// <summary>Its effect and its message are dead letters.</summary>
    public Item Owed => new($"owed-{Key}", 3);

    /// <summary>Is ordered in the prepared transaction.</summary>
    public Item Reserved => new($"reserved-{Key}", 4_000);
}
