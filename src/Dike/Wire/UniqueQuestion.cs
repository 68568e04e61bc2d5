namespace Dike.Wire;

/// <summary>Ordinals of the wire.</summary>
internal enum UniqueTopic : byte
{
    /// <summary>The <see cref="UniqueHolding"/> of the call's key.</summary>
    Holding = 1,

    /// <summary>Why the partition has not claimed all its values in the asker's registry, as a string that is empty once it has.</summary>
    Progress = 2,

    /// <summary>A list of <see cref="UniqueValue"/>s of the keys after a key, then the last key that was read, or an empty one at the end.</summary>
    Values = 3,

    /// <summary>Whether a transaction is prepared here, then the list of the <see cref="UniqueValue"/>s that it gains.</summary>
    Gains = 4,
}

/// <summary>The arguments of <see cref="ScanKind.UniqueOfKey"/> and <see cref="ScanKind.UniqueOfPartition"/>.</summary>
/// <param name="Topic">What it asks.</param>
/// <param name="Rule">The name of the rule.</param>
internal sealed record UniqueQuestion(UniqueTopic Topic, string Rule)
{
    /// <summary>The answer to <see cref="UniqueTopic.Progress"/> for an unknown <see cref="RuleId"/>, in every release.</summary>
    public const string OtherRule = "runs a build that declares the rule differently";

    /// <summary>The value that it asks about. For <see cref="UniqueTopic.Values"/>, empty stands for all.</summary>
    public string Hash { get; init; } = "";

    public string After { get; init; } = "";

    /// <summary>The stamp of a transaction.</summary>
    public string Stamp { get; init; } = "";

    public ulong RuleId { get; init; }

    /// <summary>The first group of the ring <c>dike.unique</c>, which tells it from one that has replaced it.</summary>
    public int Registry { get; init; }

    /// <summary>Only a question about all keys may list any, because an access rule judges the two kinds apart.</summary>
    public ScanKind Kind => Topic is UniqueTopic.Holding or UniqueTopic.Progress ? ScanKind.UniqueOfKey : ScanKind.UniqueOfPartition;

    /// <summary>Null if the bytes are no question of that kind.</summary>
    public static UniqueQuestion? TryRead(ReadOnlySpan<byte> bytes, ScanKind kind)
    {
        try
        {
            var reader = new WireReader(bytes);
            var question = new UniqueQuestion((UniqueTopic)reader.Byte(), reader.String(KeyRing.MaxKeyBytes))
            {
                Hash = reader.String(KeyRing.MaxKeyBytes),
                After = reader.String(KeyRing.MaxKeyBytes),
                Stamp = reader.String(KeyRing.MaxKeyBytes),
                RuleId = reader.UInt64(),
                Registry = reader.Int32(),
            };
            reader.End();
            return Enum.IsDefined(question.Topic) && question.Kind == kind ? question : null;
        }
        catch (InvalidFrameException)
        {
            return null;
        }
    }

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Topic);
        writer.String(Rule);
        writer.String(Hash);
        writer.String(After);
        writer.String(Stamp);
        writer.UInt64(RuleId);
        writer.Int32(Registry);
    }
}

/// <summary>A value that a key holds, gains or loses.</summary>
/// <param name="Key">The key.</param>
/// <param name="Rule">The name of the rule.</param>
/// <param name="RuleId">See <see cref="UniqueRule.Id"/>.</param>
/// <param name="Paths">The rule's members, for messages.</param>
/// <param name="Hash">See <see cref="UniqueRule.HashOf"/>.</param>
internal sealed record UniqueValue(string Key, string Rule, ulong RuleId, string Paths, string Hash)
{
    public static UniqueValue Of(string key, UniqueRule rule, string hash) => new(key, rule.Name, rule.Id, rule.Paths, hash);

    public static UniqueValue Read(ref WireReader reader) => new(
        reader.String(KeyRing.MaxKeyBytes),
        reader.String(KeyRing.MaxKeyBytes),
        reader.UInt64(),
        reader.String(int.MaxValue),
        reader.String(UniqueRule.HashLength));

    public void Write(WireWriter writer)
    {
        writer.String(Key);
        writer.String(Rule);
        writer.UInt64(RuleId);
        writer.String(Paths);
        writer.String(Hash);
    }
}

/// <summary>How a key stands to one value.</summary>
/// <param name="HasRule">Whether the partition's build declares the rule.</param>
/// <param name="Holds">Whether the key's state has the value.</param>
/// <param name="WillHold">Whether it has the value once its prepared transaction, or its expiry, has ended.</param>
/// <param name="LockedBy">The stamp of that transaction, or empty.</param>
/// <param name="IsInDoubt">Whether callers may already have seen that end.</param>
internal sealed record UniqueHolding(bool HasRule, bool Holds, bool WillHold, string LockedBy, bool IsInDoubt)
{
    public static UniqueHolding Read(ref WireReader reader) =>
        new(reader.Bool(), reader.Bool(), reader.Bool(), reader.String(KeyRing.MaxKeyBytes), reader.Bool());

    /// <summary>Whether the transaction that has made a claim may still give the key its value.</summary>
    public bool IsGaining(string stamp) => !Holds && WillHold && LockedBy == stamp;

    public bool IsLosing => Holds && !WillHold;

    public void Write(WireWriter writer)
    {
        writer.Bool(HasRule);
        writer.Bool(Holds);
        writer.Bool(WillHold);
        writer.String(LockedBy);
        writer.Bool(IsInDoubt);
    }
}
