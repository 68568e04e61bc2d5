using Dike.Wire;

namespace Dike.Testing.Workloads;

/// <summary>Holds coins until it expires, and then sends them to the office. It also tells the office of each broken promise that it sees.</summary>
[StateMachine(ExpireAfter = "400ms", OnExpiry = nameof(Clear))]
internal sealed partial class Locker
{
    /// <summary>The one key that never expires.</summary>
    public const string Office = "office";

    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(400);

    private readonly List<string> _faults = [];
    private readonly List<Guid> _ids = [];
    private DateTimeOffset? _usedAt;
    private DateTimeOffset? _alarmAt;
    private int _alarm;
    private int _coins;

    private bool HasSchedule => _alarm % 3 == 0;

    /// <summary>Adds a coin, and moves the alarm. About half of the alarms are due after the key's period, and a third are schedules.</summary>
    [Command]
    public void Put(int entry, CommandContext context)
    {
        Use(context);
        _coins++;
        context.Send<Locker>(Office).Note(0, context.NewGuid(), "");
        context.Cancel(this).Ring(_alarm * 1.00m);
        _alarm = entry;
        var delay = TimeSpan.FromMilliseconds(1 + (entry * 37 % 800));
        _alarmAt = context.Time + delay;
        if (HasSchedule)
        {
            context.Every(this, delay, perArguments: true).Ring(entry);
        }
        else
        {
            context.At(this, _alarmAt.Value).Ring(entry);
        }
    }

    [Command]
    public void Pass(string to, CommandContext context)
    {
        Use(context);
        context.Send<Locker>(to).Take(_coins, context.Time);
        _coins = 0;
    }

    [Command(Internal = true)]
    public void Take(int coins, DateTimeOffset sentAt, CommandContext context)
    {
        Use(context);
        Require(sentAt <= context.Time, "has got a message before it was sent", context);
        _coins += coins;
    }

    [Command(Internal = true)]
    public void Ring(decimal alarm, CommandContext context)
    {
        Use(context);
        Require(alarm == _alarm, "has run a cancelled timer", context);
        Require(alarm != _alarm || context.DueAt == _alarmAt, "has run a timer with another due time", context);
        _alarmAt = null;
        context.Cancel(this).Ring(alarm);
    }

    [Command(Internal = true)]
    public void Note(int coins, Guid id, string fault)
    {
        _coins += coins;
        if (fault.Length > 0)
        {
            _faults.Add(fault);
        }
        else
        {
            _ids.Add(id);
        }
    }

    [Command(Internal = true)]
    public Reply Clear(CommandContext context)
    {
        if (context.Key == Office)
        {
            return Reply.Reject("office");
        }

        Require(context.Time >= _usedAt + Period, "has expired early", context);
        Require(!IsKeptByAlarm(context), "has lost a timer", context);
        context.Send<Locker>(Office).Note(_coins, context.NewGuid(), "");
        return Reply.Done;
    }

    [Query]
    public (int Coins, int RepeatedIds, string[] Faults) Read() => (_coins, _ids.Count - _ids.Distinct().Count(), [.. _faults]);

    private static void Require(bool holds, string fault, CommandContext context)
    {
        if (!holds)
        {
            context.Send<Locker>(Office).Note(0, Guid.Empty, context.Key + " " + fault);
        }
    }

    private bool IsKeptByAlarm(CommandContext context) =>
        _alarmAt <= _usedAt + Period || (_alarmAt is not null && !HasSchedule && context.Level >= FeatureLevels.OwedWork);

    private void Use(CommandContext context)
    {
        Require(_usedAt is null || context.Time < _usedAt + Period || IsKeptByAlarm(context), "was revived", context);
        Require($"{-1.5m}" == "-1.5", "has formatted a number in the culture of its host", context);
        _usedAt = context.Time;
    }
}
