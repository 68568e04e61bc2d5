using System.Globalization;

namespace Dike.Testing.Checkers;

/// <summary>
/// Judges runs of real processes, where no decided log is at hand. There the machine itself keeps the witness: each key's state is a ledger, the numbers of all commands that
/// took effect on it, in their order, and a command is answered with its place. So the <see cref="WitnessChecker"/> can judge, with each key as a group and each place as a
/// slot. When a command took effect nobody knows; it is taken to be as early as its call and those before it allow, because whatever contradicts that contradicts every other time.
/// </summary>
internal static class LedgerChecker
{
    /// <summary>What is wrong, or null.</summary>
    /// <param name="operations">All calls of all clients: commands as <c>Add</c> of 1, which comes to a command's place, and linearizable queries for the length of the ledger.</param>
    /// <param name="ledgers">The ledger of every key that was called, read after the last call.</param>
    public static string? Check(IReadOnlyList<Operation> operations, IReadOnlyDictionary<string, IReadOnlyList<long>> ledgers)
    {
        var commands = new Dictionary<long, Operation>();
        foreach (Operation operation in operations)
        {
            if (!ledgers.ContainsKey(operation.Key))
            {
                return $"bad history: {OperationText.Of(operation)}: the ledger of its key was not read.";
            }

            if (operation.Kind == OperationKind.Command && !commands.TryAdd(operation.Number, operation))
            {
                return string.Create(CultureInfo.InvariantCulture, $"bad history: two operations have the number {operation.Number}.");
            }
        }

        var log = new List<WitnessEntry>();
        var groups = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach ((string key, IReadOnlyList<long> ledger) in ledgers)
        {
            groups.Add(key, groups.Count + 1);
            if (Witness(key, groups.Count, ledger, commands, log) is { } failure)
            {
                return $"key '{key}': {failure}.";
            }
        }

        return WitnessChecker.Check(operations, log, key => groups[key]);
    }

    private static string? Witness(string key, int group, IReadOnlyList<long> ledger, Dictionary<long, Operation> commands, List<WitnessEntry> log)
    {
        var places = new Dictionary<long, int>();
        long decidedAt = 0;
        for (int place = 1; place <= ledger.Count; place++)
        {
            long number = ledger[place - 1];
            if (!commands.TryGetValue(number, out Operation? command) || command.CommandId is not { } id)
            {
                return string.Create(CultureInfo.InvariantCulture, $"place {place} holds {number}, which nobody sent");
            }

            if (!places.TryAdd(number, place))
            {
                return string.Create(CultureInfo.InvariantCulture, $"{OperationText.Of(command)} took effect twice, in places {places[number]} and {place}");
            }

            decidedAt = Math.Max(decidedAt, command.CalledAt);
            log.Add(new WitnessEntry(group, place, id, key, command.Method, command.Argument, decidedAt));
        }

        return null;
    }
}
