using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

/// <summary>When a client tells nodes of cancelled calls, and of results that it needs no more.</summary>
public sealed class ClientCoreReleaseTests
{
    private static readonly RoutingTable Three = FakeShell.Table("a", 1, "a", "b", "c");

    [Fact]
    public void Cancel_TellsTheNode_AndReleasesTheOtherResults()
    {
        FakeShell shell = Ready();
        long id = shell.Begin();
        Call waiting = shell.TakeCall("a");
        Pass(shell, 3);

        shell.Core.Cancel(id, CancellationToken.None);
        shell.Advance(TimeSpan.FromSeconds(0.2));

        Assert.Single(shell.Sent, sent => sent.Frame == new CancelCall(waiting.Correlation, 7));
        Assert.Single(shell.Sent, sent => sent.Frame is Call { Purpose: CallPurpose.Release });
        Assert.Equal(0, shell.Core.Count);
    }

    [Fact]
    public void SlowCall_ReleasesTheOthers_AndThatFollowsTheLeader()
    {
        FakeShell shell = Ready();
        shell.Begin(FakeShell.Command(seconds: 60));
        shell.TakeCall("a");
        Pass(shell, 3);

        shell.Advance(TimeSpan.FromSeconds(1.1), Three);
        shell.Answer("a", shell.TakeCall("a"), CallStatus.Overloaded);
        shell.Advance(TimeSpan.FromSeconds(0.1), Three);
        shell.Answer("a", shell.TakeCall("a"), CallStatus.NotLeader, "b");
        shell.Settle(Three);
        Call call = shell.TakeCall("b");
        shell.Answer("b", call, CallStatus.Done);
        shell.Advance(TimeSpan.FromSeconds(5), Three);

        SessionRelease release = ReleaseOf(call);
        Assert.Equal((5ul, 2ul), (release.Through, Assert.Single(release.Kept)));
        Assert.DoesNotContain(shell.Sent, sent => sent.Frame is Call);
    }

    [Fact]
    public void OrdinaryCalls_NeedNoRelease()
    {
        FakeShell shell = Ready();
        for (int round = 0; round < 50; round++)
        {
            Pass(shell, 5, valueBytes: 100_000);
            shell.Advance(TimeSpan.FromSeconds(0.2), Three);
        }

        Pass(shell, 1);
        shell.Advance(TimeSpan.FromMinutes(1), Three);

        Assert.Empty(shell.Sent);
        Assert.Equal(TimeSpan.MaxValue, shell.Core.Due);
    }

    [Fact]
    public void IdleClient_ReleasesALargeResult()
    {
        FakeShell shell = Ready();
        Pass(shell, 1, ReleaseSchedule.IdleBytes);

        shell.Advance(TimeSpan.FromSeconds(1.1), Three);

        SessionRelease release = ReleaseOf(shell.TakeCall("a"));
        Assert.Equal((2ul, 0), (release.Through, release.Kept.Length));
    }

    [Fact]
    public void AbandonedCall_WithAnIdempotencyKey_IsReleasedItself()
    {
        FakeShell shell = Ready();
        shell.Begin(FakeShell.Command(seconds: 0.1) with { Extras = new CallExtras { IdempotencyKey = "k" } });
        shell.TakeCall("a");

        shell.Advance(TimeSpan.FromSeconds(1.2), Three);

        Assert.True(ReleaseOf(shell.TakeCall("a")).Covers(2));
    }

    private static SessionRelease ReleaseOf(Call call) =>
        Assert.Single(Payloads.Decode(call.Arguments[1..], static (ref reader) => reader.List(SessionRelease.Read)));

    private static FakeShell Ready()
    {
        var shell = new FakeShell("a");
        shell.Begin();
        shell.Settle(Three);
        shell.Answer("a", shell.TakeCall("a"), CallStatus.Done);
        return shell;
    }

    private static void Pass(FakeShell shell, int count, int valueBytes = 8)
    {
        for (int at = 0; at < count; at++)
        {
            shell.Begin();
            var done = new CallResult(shell.TakeCall("a").Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", new byte[valueBytes]);
            shell.Core.OnFrame(shell.LinkOf("a:1"), done, shell.Now);
        }
    }
}
