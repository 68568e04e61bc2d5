using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Timers;

[StateMachine(ExpireAfter = "30m", OnExpiry = nameof(Leave))]
public sealed partial class Visit
{
    public const int Veto = -1;
    public const int Bomb = -2;

    private readonly StateList<long> _pages = [];

    [Command(Creates = true)]
    public void Open(long page, CommandContext context)
    {
        _pages.Add(page);
        context.Send<Visit>("opened").Note(context.NewGuid());
    }

    [Command]
    public void Renew(long page) => _pages.Add(page);

    [Command]
    public void RenewLater(long minutes, CommandContext context) => context.After(this, TimeSpan.FromMinutes(minutes)).Renew(minutes);

    [Command]
    public void Note(Guid id) => _pages.Clear();

    [Query]
    public int Pages() => _pages.Count;

    [Command(Internal = true)]
    private Reply Leave(CommandContext context)
    {
        _pages.Add(0);
        context.Send<Visit>("left").Note(context.NewGuid());
        return _pages[0] switch { Veto => Reply.Reject("veto"), Bomb => throw new InvalidOperationException("bang"), _ => Reply.Done };
    }
}

/// <summary>Its commands are rolled back by running earlier ones again, and every key exists.</summary>
[StateMachine(ExpireAfter = "30m")]
public sealed partial class Throttle
{
    private readonly List<long> _hits = [];

    [Command]
    public void Hit(long hit)
    {
        _hits.Add(hit);
        ArgumentOutOfRangeException.ThrowIfNegative(hit);
    }

    [Command]
    public void HitLater(long minutes, CommandContext context) => context.After(this, TimeSpan.FromMinutes(minutes)).Hit(minutes);

    [Query]
    public int Hits() => _hits.Count;
}

/// <summary>Keys whose period has ended while their timers have not run.</summary>
public sealed class LateExpiryTests
{
    private AppliedMachine<Visit> _visits = new();

    /// <summary>After one timer, the one that runs the last command still waits.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void ExpiredKey_IsNotFound_AndItsLastCommandRunsOnce(int timers)
    {
        OpenAndWait(1, minutes: 30);
        _visits.Fire(timers);

        Assert.Equal("not-found", _visits.Query("Pages").Code);
        Assert.Equal((1, 0), (_visits.State()!.Pages(), LastCommands()));
        Assert.Equal("not-found", _visits.Command("Renew").Code);
        _visits.Fire();
        Assert.Equal((0, 0, 1), (_visits.AppliedRing.States.Count, _visits.AppliedRing.Timers.Count, LastCommands()));
    }

    [Fact]
    public void AtLevel8_TimerAfterTheDeadline_DoesNotKeepAKey_WhoseLastCommandIsAPeriodLate()
    {
        _visits = new(8);
        OpenAndWait(1, minutes: 0);
        _visits.Command("RenewLater", 45);
        _visits.Now += TimeSpan.FromMinutes(31);
        _visits.Fire(1);
        _visits.Now += TimeSpan.FromMinutes(60);

        Assert.Equal("not-found", _visits.Command("Renew").Code);
    }

    [Fact]
    public void KeyThatWasRenewed_Lives_AlthoughItsTimerIsDue()
    {
        OpenAndWait(1, minutes: 29);
        _visits.Command("Renew");
        _visits.Now += TimeSpan.FromMinutes(30) - TimeSpan.FromTicks(1);

        Assert.Equal(CallStatus.Done, _visits.Query("Pages").Status);
        Assert.Equal(CallStatus.Done, _visits.Command("Renew").Status);
    }

    [Fact]
    public void CreatingCommand_StartsFromANewState_WithOtherIdsThanTheLastCommand()
    {
        OpenAndWait(1, minutes: 1440);

        _visits.Command("Open");
        _visits.Fire();

        Assert.Equal((1, 1), (_visits.State()!.Pages(), LastCommands()));
        Assert.Equal(3, _visits.AppliedRing.Outbox.Messages.All.Select(message => new Guid(message.Arguments.Span)).Distinct().Count());
    }

    [Fact]
    public void Transaction_FindsItsKeysGone()
    {
        _visits.Command("Open", 1, "other");
        OpenAndWait(1, minutes: 1440);

        Assert.Equal("not-found", _visits.Transact(("Open", 1, "other"), ("Renew", 1, "key")).Code);
        Assert.Equal((0, 2), (_visits.AppliedRing.States.Count, LastCommands()));
    }

    [Fact]
    public void Message_BecomesADeadLetter()
    {
        OpenAndWait(1, minutes: 1440);

        var letter = new Letter(1, "from", AppliedMachine<Visit>.Step("Renew", 1, "key"));
        _visits.System(new Delivery(SystemCommandKind.Messages, 1, 7, "ring", [letter]));
        _visits.Apply(LogEntry.Receive(default, "key"));

        Assert.Null(_visits.State());
        Assert.Contains("not-found", Assert.Single(_visits.AppliedRing.Outbox.DeadLetters.All).Failure, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(8, 30, true)]
    [InlineData(8, 31, false)]
    [InlineData(FeatureLevels.OwedWork, 31, true)]
    public void LateTimer_RenewsTheKey_AtLevel8OnlyIfItWasDueWhileTheKeyLived(int level, int minutes, bool lives)
    {
        _visits = new(level);
        _visits.Command("Open");
        _visits.Command("RenewLater", minutes);
        _visits.Now += TimeSpan.FromDays(1);

        Assert.Equal(lives, _visits.Query("Pages").Status == CallStatus.Done);
        _visits.Fire();
        Assert.Equal(lives ? 2 : null, _visits.State()?.Pages());
    }

    /// <summary>The expiry timer is due at minute 30, the key's own at minute 40, and the key lives until minute 50.</summary>
    [Fact]
    public void LateTimer_BehindAnEarlierExpiryTimer_StillRuns()
    {
        var throttle = new AppliedMachine<Throttle>();
        throttle.Command("Hit");
        throttle.Now += TimeSpan.FromMinutes(20);
        throttle.Command("HitLater", 20);
        throttle.Now += TimeSpan.FromDays(1);

        throttle.Fire();

        Assert.Equal(2, throttle.State()?.Hits());
    }

    [Theory]
    [InlineData(Visit.Veto)]
    [InlineData(Visit.Bomb)]
    public void KeyThatItsLastCommandKeeps_IsNeverMissing(int page)
    {
        OpenAndWait(page, minutes: 1440);

        Assert.Equal(1, BitConverter.ToInt32(_visits.Query("Pages").Value.Span));
        _visits.Command("Renew");
        _visits.Fire();

        Assert.Equal((2, 0), (_visits.State()!.Pages(), LastCommands()));
    }

    [Theory]
    [InlineData(FeatureLevels.Background, 3)]
    [InlineData(FeatureLevels.PromptExpiry, 2)]
    public void WithoutCreates_TheKeyStartsAnew_ButLoggedCommandsKeepTheirResults(int level, int hits)
    {
        var throttle = new AppliedMachine<Throttle>(level);
        throttle.Command("Hit");
        throttle.Now += TimeSpan.FromDays(1);
        Assert.Equal(0, BitConverter.ToInt32(throttle.Query("Hits").Value.Span));

        throttle.Command("Hit");
        throttle.Command("Hit");
        Assert.Equal(CallStatus.Failed, throttle.Command("Hit", -1).Status);

        Assert.Equal(hits, throttle.State()!.Hits());
    }

    private int LastCommands() => _visits.AppliedRing.Outbox.Messages.All.Count(message => message.PeerKey == "left");

    private void OpenAndWait(int page, int minutes)
    {
        _visits.Command("Open", page);
        _visits.Now += TimeSpan.FromMinutes(minutes);
    }
}
