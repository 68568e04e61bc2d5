using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The versions of a snapshot's content.</summary>
internal static class ContentFormat
{
    /// <summary>Of a group whose log has no level.</summary>
    public const byte WithoutLevel = 3;

    /// <summary>All records are in the content.</summary>
    public const byte Whole = 4;

    /// <summary>See <see cref="SnapshotHead"/>.</summary>
    public const byte Head = 5;

    /// <summary>A head, followed by an item for each record. A replica in memory stores a fetched head so.</summary>
    public const byte HeadWithRecords = 6;

    /// <summary>Precedes the version of a content that <see cref="SnapshotChanges"/> follow. Needs <see cref="FeatureLevels.SplitSets"/>.</summary>
    public const byte WithChanges = 7;

    /// <summary>See <see cref="SharedContent"/>. Needs <see cref="FeatureLevels.SharedLogs"/>.</summary>
    public const byte Shared = 8;

    /// <summary>The first bytes of every content. The version follows.</summary>
    public static ReadOnlySpan<byte> Magic => "DIKESNA"u8;
}
