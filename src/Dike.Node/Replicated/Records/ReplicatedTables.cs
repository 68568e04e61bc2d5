namespace Dike.Node.Replicated;

/// <summary>A group's replicated tables. Each has a <see cref="ReplicatedPart"/> that hashes, saves and loads it.</summary>
internal readonly record struct ReplicatedTables(SessionTable Sessions, TimerTable Timers, TransactionTable Transactions, StateTable States)
{
    public RestoreTable Restore { get; init; } = new();

    public static ReplicatedTables Empty(MachineType type) =>
        new(new SessionTable(), new TimerTable(), new TransactionTable(type.Contract.Scope), new StateTable(type));
}
