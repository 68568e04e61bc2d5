namespace Dike.Testing.Checkers;

/// <summary>
/// Checks that transactions are atomic, applied exactly once and strictly serializable. Each appends its own number to the ledger of
/// every key it writes, so the final ledgers show what took effect and in which order.
/// </summary>
internal static class TransactionChecker
{
    /// <summary>What is wrong, or null.</summary>
    /// <param name="calls">All writes, and the reads that returned a value.</param>
    /// <param name="ledgers">Every key's ledger, taken while no transaction was in progress.</param>
    public static string? Check(IReadOnlyList<LedgerCall> calls, IReadOnlyDictionary<string, long[]> ledgers)
    {
        HashSet<(string, long)> sent = [.. calls.Where(call => call.Length is null).SelectMany(call => call.Keys, (call, key) => (key, call.Number))];
        foreach ((string key, long[] ledger) in ledgers)
        {
            foreach ((long number, int times) in ledger.CountBy(number => number))
            {
                if (!sent.Contains((key, number)))
                {
                    return $"key '{key}' holds {number}, which no transaction may have written there.";
                }

                if (times > 1)
                {
                    return $"transaction {number} took effect {times} times on key '{key}'.";
                }
            }
        }

        return calls.Select(call => CheckOutcome(call, ledgers)).FirstOrDefault(failure => failure is not null) ?? CheckOrder(calls, ledgers);
    }

    private static string? CheckOutcome(LedgerCall call, IReadOnlyDictionary<string, long[]> ledgers)
    {
        if (call.Length is not null)
        {
            string? dirty = call.Keys.FirstOrDefault(key => call.LengthOf(key) > ledgers[key].Length);
            return dirty is null ? null : $"read {call.Number} saw a write to key '{dirty}' that is not committed.";
        }

        string[] missing = [.. call.Keys.Where(key => !ledgers[key].Contains(call.Number))];
        return call.End switch
        {
            _ when missing.Length > 0 && missing.Length < call.Keys.Length =>
                $"transaction {call.Number} is not atomic: it took effect, but not on key '{missing[0]}'.",
            OperationEnd.Done when missing.Length > 0 => $"transaction {call.Number} was acknowledged and took no effect.",
            OperationEnd.Rejected or OperationEnd.Failed or OperationEnd.NotApplied when missing.Length == 0 =>
                $"transaction {call.Number} ended as {call.End} and took effect.",
            _ => null,
        };
    }

    /// <summary>Builds a serial order. A call that may come next never blocks another, so no search is needed.</summary>
    private static string? CheckOrder(IReadOnlyList<LedgerCall> calls, IReadOnlyDictionary<string, long[]> ledgers)
    {
        Dictionary<string, int> lengths = ledgers.Keys.ToDictionary(key => key, _ => 0);
        List<LedgerCall> left = [.. calls.Where(call => call.Length is not null || ledgers[call.Keys[0]].Contains(call.Number))];
        while (left.Count > 0)
        {
            // A write whose caller gave up may take effect at any later time.
            long firstReturn = left.Min(call => call.End == OperationEnd.Done ? call.ReturnedAt : long.MaxValue);
            if (left.Find(call => call.CalledAt <= firstReturn && call.Keys.All(key => IsNext(call, key))) is not { } next)
            {
                return $"transactions are not serializable: no order explains call {left[0].Number} and those that ended after it.";
            }

            left.Remove(next);
            foreach (string key in next.Length is null ? next.Keys : [])
            {
                lengths[key]++;
            }
        }

        return null;

        bool IsNext(LedgerCall call, string key) => call.LengthOf(key) is { } length
            ? length == lengths[key]
            : ledgers[key][lengths[key]] == call.Number && !left.Exists(read => read.LengthOf(key) == lengths[key]);
    }
}
