namespace Dike.Node.Replicated;

/// <summary>Finds the items of <see cref="WorkKind.Wait"/> by their ids and timeouts.</summary>
internal sealed class WaitIndex
{
    private readonly Dictionary<Guid, long> _byId = [];
    private readonly SortedSet<(long Due, long Sequence)> _byDue = [];

    /// <summary>The wait that times out first, or null.</summary>
    public (long Due, long Sequence)? Next => _byDue.Count == 0 ? null : _byDue.Min;

    /// <summary>0 if nothing waits for that request.</summary>
    public long SequenceOf(Guid id) => _byId.GetValueOrDefault(id);

    public void Note(OutboxItem wait, bool isAdded)
    {
        AskNote ask = wait.Ask!;
        if (!isAdded)
        {
            _byId.Remove(ask.Id);
            _byDue.Remove((ask.Due, wait.Sequence));
            return;
        }

        _byId[ask.Id] = wait.Sequence;
        if (ask.Due > 0)
        {
            _byDue.Add((ask.Due, wait.Sequence));
        }
    }
}
