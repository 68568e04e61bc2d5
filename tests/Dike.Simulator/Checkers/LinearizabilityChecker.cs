using System.Globalization;

namespace Dike.Testing.Checkers;

/// <summary>
/// Whether a history can be explained by one machine that executes one operation after the other, each between its call and its return; told from the outside
/// alone, without a log. Keys are independent objects, so each is searched for itself. For runs of real processes, and as a cross-check of
/// the <see cref="WitnessChecker"/>: the search is exponential in the worst case, so its work is bounded, and an undecided history is a failure. Where the decided
/// log is at hand it tells what callers do not know of their own commands, and nothing else: no value, and nothing of what they do know.
/// </summary>
internal static class LinearizabilityChecker
{
    /// <summary>Steps per key unless told otherwise: some seconds of work.</summary>
    public const long DefaultMaxSteps = 20_000_000;

    /// <summary>What is wrong, or null.</summary>
    /// <param name="operations">All calls of all clients. Stale queries make no claim that could be judged here and are left out.</param>
    /// <param name="maxSteps">How many steps the search of one key may take.</param>
    /// <param name="log">The decided logs, or null if there is nothing but the history.</param>
    public static string? Check(IReadOnlyList<Operation> operations, long maxSteps = DefaultMaxSteps, WitnessLog? log = null)
    {
        if (HistoryForm.Check(operations) is { } bad)
        {
            return bad;
        }

        foreach ((string key, List<Operation> ofKey) in ByKey(operations, log))
        {
            var search = new LinearizabilitySearch(ofKey);
            bool? isExplained = search.Run(maxSteps);
            if (isExplained is not true)
            {
                string verdict = isExplained is null
                    ? string.Create(CultureInfo.InvariantCulture, $"undecided after {maxSteps} steps")
                    : "not linearizable";
                return $"key '{key}': {verdict}: {search.Describe()}.";
            }
        }

        return null;
    }

    private static SortedDictionary<string, List<Operation>> ByKey(IReadOnlyList<Operation> operations, WitnessLog? log)
    {
        var byKey = new SortedDictionary<string, List<Operation>>(StringComparer.Ordinal);
        foreach (Operation told in HistoryForm.ByCall(operations))
        {
            Operation operation = Known(told, log);
            if (!IsEvidence(operation))
            {
                continue;
            }

            if (!byKey.TryGetValue(operation.Key, out List<Operation>? ofKey))
            {
                byKey[operation.Key] = ofKey = [];
            }

            ofKey.Add(operation);
        }

        return byKey;
    }

    /// <summary>
    /// What became of a command whose caller does not know. Each of these doubles the orders to be searched, and in a cluster that was out of reach for a minute there are
    /// dozens. One that is in the log took effect at the instant at which a replica first knew it to be decided: before, nobody could see it, and after, whoever asks must. Those
    /// that became known together, as after such a minute, did so in the order of the log. One
    /// that is in no log never took effect and never will, because the run is over. A deferred reply is the word of another command, and may come long after: it tells nothing of its
    /// own but that it took effect.
    /// </summary>
    private static Operation Known(Operation told, WitnessLog? log)
    {
        bool isDeferred = told.Method == nameof(ModelMethod.AddLater);
        Operation operation = isDeferred && told.End is OperationEnd.Done or OperationEnd.Rejected ? told with { End = OperationEnd.Applied, Value = 0 } : told;
        if (log is null || operation is not { Kind: OperationKind.Command, End: OperationEnd.Unknown or OperationEnd.Open or OperationEnd.Applied })
        {
            return operation;
        }

        if (operation.CommandId is not { } id || log.Find(id) is not { } execution)
        {
            return operation.End == OperationEnd.Applied ? operation : operation with { End = OperationEnd.NotApplied };
        }

        OperationEnd end = isDeferred || execution.Step.End == OperationEnd.Done ? OperationEnd.Applied : execution.Step.End;
        WitnessEntry entry = execution.Entry;
        return operation with { End = end, CalledAt = entry.DecidedAt, ReturnedAt = entry.DecidedAt, Slot = entry.Slot, IsInstant = true };
    }

    /// <summary>Whether an operation saw the state or may have changed it. One with an unknown end that could not have changed it constrains nothing.</summary>
    private static bool IsEvidence(Operation operation) => operation.Kind switch
    {
        OperationKind.LinearizableQuery => operation.End == OperationEnd.Done,
        OperationKind.Command when operation.End is OperationEnd.Unknown or OperationEnd.Open =>
            SequentialModel.Parse(operation.Method) is not (ModelMethod.RejectAfterWrite or ModelMethod.RejectFirst or ModelMethod.ThrowAfterWrite),
        OperationKind.Command => operation.End != OperationEnd.NotApplied,
        OperationKind.BoundedQuery or OperationKind.LocalQuery => false,
    };
}
