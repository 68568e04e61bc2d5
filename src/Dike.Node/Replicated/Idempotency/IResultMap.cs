namespace Dike.Node.Replicated;

/// <summary>The replicated part of a group's idempotency records, by id and in the order in which they expire.</summary>
internal interface IResultMap
{
    int Count { get; }

    /// <summary>Their size, summed by record so that it depends neither on the order in which they came nor on the store.</summary>
    long Bytes { get; }

    /// <summary>All as they are now, whatever changes later. On disk that holds only if the records are frozen before their next change.</summary>
    IEnumerable<IdempotencyRecord> All { get; }

    /// <summary>Each record's share of <see cref="Bytes"/>, the oldest first. Valid until a change.</summary>
    IEnumerable<(UInt128 Id, long Expires, long Bytes)> Sizes { get; }

    IdempotencyRecord? FirstExpired(long time);

    IdempotencyRecord? Find(UInt128 id);

    /// <summary>Adds a record whose id is new.</summary>
    void Add(IdempotencyRecord record);

    void Remove(IdempotencyRecord record);
}
