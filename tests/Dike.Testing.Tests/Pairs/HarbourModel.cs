namespace Dike.Testing.Tests.Pairs;

/// <summary>What the manual says that the berths hold, as one sequential program.</summary>
internal sealed class HarbourModel(DateTimeOffset now)
{
    public const string Taken = "unique-taken";

    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(630);

    private readonly List<Pending> _pending = [];
    private readonly HashSet<string> _erased = [];
    private readonly HashSet<string> _withFailedTimer = [];
    private DateTimeOffset _now = now;

    public SortedDictionary<string, Row> Berths { get; } = new(StringComparer.Ordinal);

    /// <summary>The state of each workflow, by its key.</summary>
    public Dictionary<string, string> Outcomes { get; } = [];

    /// <summary>Whether the procedure of a timer has become a dead letter, which holds up a purge.</summary>
    public bool HasPilotLetter { get; private set; }

    /// <summary>The keys in the order of the index.</summary>
    public IEnumerable<string> ByName => Berths.OrderBy(berth => berth.Value.Name, StringComparer.Ordinal).Select(berth => berth.Key);

    public string? OwnerOf(string name) => name == "" ? null : Berths.FirstOrDefault(berth => berth.Value.Name == name).Key;

    /// <returns>False if the name is taken.</returns>
    public bool Rename(string key, string name)
    {
        if (OwnerOf(name) is { } owner && owner != key)
        {
            return false;
        }

        Write(key, name, renames: 1);
        return true;
    }

    /// <summary>Exchanges two names at once.</summary>
    public void Swap(string one, string other)
    {
        (string first, string second) = (NameOf(one), NameOf(other));
        Write(one, second, renames: 1);
        Write(other, first, renames: 1);
    }

    public string NameOf(string key) => Berths.GetValueOrDefault(key)?.Name ?? "";

    public void SetTimer(string key, string name, TimeSpan delay)
    {
        Write(key, NameOf(key), renames: 0);
        _pending.Add(new(_now + delay, key, name, IsWorkflow: false));
    }

    public void SetPilotTimer(string key, string name, TimeSpan delay) =>
        _pending.Add(new(_now + delay, key, name, IsWorkflow: false) { IsOfPilot = true });

    public void StartWorkflow(string key, string name)
    {
        Outcomes[key] = "";
        _pending.Add(new(_now.AddMinutes(Renaming.DelayMinutes), key, name, IsWorkflow: true));
    }

    /// <summary>Whether the key has a timer, or the dead letter of one.</summary>
    public bool Owes(string key) => _withFailedTimer.Contains(key) || _pending.Exists(one => one.IsTimerOf(key));

    public void Erase(string key)
    {
        Forget(key);
        _erased.Add(key);
    }

    /// <summary>Runs expiries, timers and workflows in the order of their times.</summary>
    public void AdvanceTo(DateTimeOffset time)
    {
        while (true)
        {
            Pending? next = _pending.Where(one => one.Due <= time).MinBy(one => one.Due);
            DateTimeOffset until = next?.Due ?? time;
            string[] expired = [.. Berths.Where(berth => berth.Value.UsedAt + IdleTime <= until).Select(berth => berth.Key)];
            Array.ForEach([.. expired.Where(key => !Owes(key))], Forget);
            if (next is null)
            {
                _now = time;
                return;
            }

            if (_pending.Remove(next))
            {
                _now = next.Due;
                Run(next);
            }
        }
    }

    private void Run(Pending call)
    {
        if (call.IsWorkflow && _erased.Contains(call.Key))
        {
            Outcomes[call.Key] = "erased";
            return;
        }

        if (call.IsOfPilot && _erased.Contains(call.Key))
        {
            HasPilotLetter = true;
            return;
        }

        bool isDone = Rename(call.Key, call.Name);
        HasPilotLetter |= call.IsOfPilot && !isDone;
        if (call.IsWorkflow)
        {
            Outcomes[call.Key] = isDone ? call.Name : Taken;
        }
        else if (!isDone && !call.IsOfPilot)
        {
            _withFailedTimer.Add(call.Key);
        }
    }

    private void Write(string key, string name, int renames)
    {
        Berths[key] = new(name, (Berths.GetValueOrDefault(key)?.Renames ?? 0) + renames, _now);
        _erased.Remove(key);
    }

    private void Forget(string key)
    {
        Berths.Remove(key);
        _withFailedTimer.Remove(key);
        _pending.RemoveAll(one => one.IsTimerOf(key));
    }

    internal sealed record Row(string Name, int Renames, DateTimeOffset UsedAt);

    private sealed record Pending(DateTimeOffset Due, string Key, string Name, bool IsWorkflow)
    {
        /// <summary>Whether it is a timer of another key, so that it outlives its berth.</summary>
        public bool IsOfPilot { get; init; }

        public bool IsTimerOf(string key) => Key == key && !IsWorkflow && !IsOfPilot;
    }
}
