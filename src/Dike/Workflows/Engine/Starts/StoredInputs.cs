namespace Dike.Workflows;

/// <summary>
/// Keeps the arguments of the round, and those of each unread signal that may start the next instance. They share the members of the input,
/// so they migrate alike: the round's are at index 0, and a signal's at its <see cref="StoredEvent.Input"/>.
/// </summary>
internal sealed class StoredInputs(WorkflowCatalog catalog, object machine, WorkflowHistory history)
{
    /// <summary>Stands for a parameter that a deploy has added since the call.</summary>
    private static readonly object Missing = new();

    /// <summary>The arguments at an index, in the order of <see cref="WorkflowCatalog.Inputs"/>.</summary>
    public object?[] Read(int index)
    {
        object?[] input = new object?[catalog.Inputs.Count];
        for (int at = 0; at < input.Length; at++)
        {
            (string name, WorkflowValues values) = catalog.Inputs.GetAt(at);
            bool isFiller = index == 0 && history.MissingInputs.Contains(name);
            input[at] = !isFiller && values.TryGet(machine, index, out object? value) ? value : Missing;
        }

        return input;
    }

    /// <summary>Replaces the arguments of the round, and drops those of the signals that were read.</summary>
    public void Replace(object?[] input)
    {
        List<(int Event, object?[] Input)> kept = [];
        for (int at = 0; at < history.Events.Count; at++)
        {
            StoredEvent one = history.Events[at];
            if (one.IsUnreadStart)
            {
                kept.Add((at, Read(one.Input)));
            }

            history.Events[at] = one with { Input = 0 };
        }

        history.MissingInputs.Clear();
        foreach (WorkflowValues values in catalog.Inputs.Values)
        {
            values.Clear(machine);
        }

        Append(0, input);
        foreach ((int rank, (int at, object?[] arguments)) in kept.Index())
        {
            Append(rank + 1, arguments);
            history.Events[at] = history.Events[at] with { Input = rank + 1 };
        }
    }

    /// <summary>Stores the arguments of a signal whose event comes next.</summary>
    /// <returns>Their index.</returns>
    public int Add(object?[] input)
    {
        if (history.Events.Exists(one => one is { IsUnread: false, Input: > 0 }))
        {
            Replace(Read(0));
        }

        int index = history.Events.Count(one => one.Input > 0) + 1;
        Append(index, input);
        return index;
    }

    /// <summary>The member of a new parameter is shorter than the others, so its value fills the gap.</summary>
    private void Append(int index, object?[] input)
    {
        for (int at = 0; at < input.Length; at++)
        {
            if (ReferenceEquals(input[at], Missing))
            {
                continue;
            }

            (string name, WorkflowValues values) = catalog.Inputs.GetAt(at);
            int place = values.Add(machine, input[at]);
            if (place == 0 && index > 0)
            {
                history.MissingInputs.Add(name);
            }

            while (place < index)
            {
                place = values.Add(machine, input[at]);
            }

            WorkflowInvariant.Require(place == index, "the arguments of two starts are mixed");
        }
    }
}
