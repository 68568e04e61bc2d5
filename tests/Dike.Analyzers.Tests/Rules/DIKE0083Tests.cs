using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0083Tests
{
    [Fact]
    public Task FaultyEvent_HasOneDiagnostic_AndItsReadersCompile() => MarkedLines.AssertAsync(Verify.WithUsings("""
        record A; record B; record C; record Opaque(object Value); record struct Point(int X);
        abstract record Change; record Moved : Change; sealed record Stray;
        interface ILeft; interface IRight; sealed record Both : ILeft, IRight;

        [StateMachine, Publishes<A>, Publishes<Change>, Publishes<ILeft>, Publishes<Point>]
        [Publishes<A>(Name = "Again")] // DIKE0083 declare only one
        [Publishes<B>(Name = "A")] // DIKE0083 set another Name
        [Publishes<C>(Name = "a b")] // DIKE0083 not a valid name
        [Publishes<Moved>] // DIKE0083 the declared 'Change'
        [Publishes<IRight>] // DIKE0083 the declared 'ILeft'
        [Publishes<Opaque>] // DIKE0083 Value
        [Publishes<int[]>] // DIKE0083 wrap the value
        [Publishes<Secret>] // DIKE0083 internal or public
        partial class M
        {
            record Secret;
            [Command] public void Known(Point? p, CommandContext c) { c.Publish(new Both()); c.Publish(new C()); c.Publish(p!); }
            [Command] public void Undeclared(CommandContext c) => c.Publish(new Stray()); // DIKE0083 add [Publishes<Stray>] to 'M'
            void Unknown<T>(T a, object b, CommandContext c) where T : notnull { c.Publish(a); c.Publish(b); }
            static void Shared(CommandContext c) => c.Publish(new Stray());
        }

        [StateMachine, Publishes<string>] partial class N; // DIKE0083 wrap the value
        class Reader { object Feed(IDikeClient dike) => dike.NEvents(); }
        """));
}
