namespace Dike.Testing.Workloads;

/// <summary>Notes what observers see of the diaries, and finds gaps, reordering, unstable ids and values that were never committed.</summary>
internal sealed class FeedAudit
{
    /// <summary>The diary that is deleted again and again. Only its owners' streams are checked.</summary>
    public const string SharedKey = "shared";

    private readonly Dictionary<(string Observer, string Key), int> _reached = [];
    private readonly Dictionary<(string Key, int Number), (Guid Id, long Sequence)> _identities = [];
    private readonly HashSet<(string Key, Written Value)> _seen = [];

    /// <summary>The first violation. It is not thrown, because a consumer's exception would only be retried.</summary>
    public string? Failure { get; set; }

    public IEnumerable<Guid> Ids => _identities.Values.Select(one => one.Id);

    public int Reached(string observer, string key) => _reached.GetValueOrDefault((observer, key));

    /// <summary>A value may skip entries.</summary>
    public void SawValue(string observer, string key, Written value, bool mustBeNew)
    {
        if (key == SharedKey)
        {
            return;
        }

        int before = Reached(observer, key);
        Require(value.Number >= before + (mustBeNew ? 1 : 0), $"{observer} got {value} of '{key}' after number {before}.");
        _reached[(observer, key)] = value.Number;
        _seen.Add((key, value));
    }

    public void SawEvent(string observer, DikeEvent one, bool mayRepeat = false)
    {
        if (one.Key == SharedKey)
        {
            Require(one.Data is Written or WidelyWritten, $"{observer} got an event of '{one.Key}' that no command has published.");
            return;
        }

        Written value = one.Data is WidelyWritten wide ? new(checked((int)wide.Number), checked((int)wide.Entry)) : (Written)one.Data!;
        int before = Reached(observer, one.Key);
        Require(value.Number == before + 1 || (mayRepeat && value.Number <= before), $"{observer} got {value} of '{one.Key}' after number {before}.");
        _reached[(observer, one.Key)] = Math.Max(before, value.Number);
        _seen.Add((one.Key, value));
        _identities.TryAdd((one.Key, value.Number), (one.Id, one.Sequence));
        Require(_identities[(one.Key, value.Number)] == (one.Id, one.Sequence), $"{value} of '{one.Key}' has two ids.");
        Require(_identities.GetValueOrDefault((one.Key, value.Number - 1)).Sequence < one.Sequence, $"The sequences of '{one.Key}' go back.");
    }

    /// <param name="value">The next event in the stream of one owner of the shared key.</param>
    /// <param name="before">The number of the stream's previous event; null if that may have been trimmed.</param>
    public void SawAsOwner(Written value, int? before) =>
        Require(before is null || value.Number == before + 1, $"One owner of '{SharedKey}' got {value} after number {before}.");

    public void Compare(Dictionary<string, int[]> diaries)
    {
        Require(_identities.Values.DistinctBy(one => one.Id).Count() == _identities.Count, "Two events have one id.");
        foreach ((string key, Written value) in _seen)
        {
            Require(diaries[key].ElementAtOrDefault(value.Number - 1) == value.Entry, $"{value} of '{key}' was seen, but never committed.");
        }
    }

    private void Require(bool holds, string failure) => Failure ??= holds ? null : failure;
}
