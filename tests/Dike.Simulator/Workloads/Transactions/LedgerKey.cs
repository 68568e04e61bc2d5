namespace Dike.Testing.Workloads;

/// <summary>A key of <see cref="Ledger"/> or <see cref="LargeLedger"/>. Its name is unique among both rings.</summary>
internal sealed record LedgerKey(string Name, int Group, bool IsLarge)
{
    public Task<LedgerEnd> EndAsync(IDikeClient client, DikeCallOptions options) =>
        IsLarge ? client.LargeLedger(Name, options).EndAsync() : client.Ledger(Name, options).EndAsync();

    public Task<long[]> EntriesAsync(IDikeClient client) => IsLarge ? client.LargeLedger(Name).EntriesAsync() : client.Ledger(Name).EntriesAsync();
}
