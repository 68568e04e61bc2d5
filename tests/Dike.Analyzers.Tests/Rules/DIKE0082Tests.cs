using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0082Tests
{
    [Fact]
    public Task Request_ThatIsUnfinishedOrAlwaysRejected_IsReported() => MarkedLines.AssertAsync(Verify.InMachine("""
        [Effect] static Task Mail() => null!;
        [Command] public void A(CommandContext c) => c.Send<Auction>("k"); // DIKE0082 call a command
        [Command] public void B(CommandContext c) { _ = c.Start(this); } // DIKE0082 call an effect
        [Command] public void C(CommandContext c) { c.Cancel(this); } // DIKE0082 Cancel alone
        [Command] public void D(CommandContext c) { var to = c.Send<Auction>("k"); to.A(); }
        [Command] public Reply<int> E(CommandContext c) { var id = c.Start(this).Mail(); return Reply.Reject("no"); } // DIKE0082 rejection
        [Command] public Reply F(bool b, CommandContext c) { c.Start(this).Mail(); if (b) return Reply.Done; return Reply.Reject("no"); }
        [Command] public Reply G(bool b, CommandContext c) { c.Start(this).Mail(); return b ? Reply.Done : Reply.Reject("no"); }
        """));

    [Fact]
    public Task Request_ForAnotherMachine_IsReportedUnlessItIsAMessage() => MarkedLines.AssertAsync(Verify.WithUsings("""
        [StateMachine] public partial class Show { [Command] public void End(CommandContext c) => Seat.Later(this, c); }
        [StateMachine] public partial class Seat
        {
            [Command] public void A(CommandContext c) => c.After(new Show(), TimeSpan.Zero).End(); // DIKE0082 context.Send<Show>(key)
            [Command] public void B(CommandContext c) => c.Cancel(new Show()).End(); // DIKE0082 Cancel throws
            [Command] public void C(CommandContext c) { c.After(this, TimeSpan.Zero).C(); c.Send<Show>("k").End(); }
            public static void Later(Show show, CommandContext c) => c.After(show, TimeSpan.Zero).End();
        }
        """));
}
