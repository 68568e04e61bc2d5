namespace Dike;

/// <summary>A key that a transaction has locked.</summary>
/// <param name="Ring">The ring's name.</param>
/// <param name="Partition">The partition, from 0.</param>
/// <param name="Key">The key; empty for the one state of a partition-scoped machine.</param>
/// <param name="Waiters">How many commands and transactions are queued for it.</param>
public sealed record KeyLock(string Ring, int Partition, string Key, int Waiters);
