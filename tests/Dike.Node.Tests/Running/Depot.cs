namespace Dike.Node.Tests.Running;

/// <summary>Large replies to small commands, and commands that wait.</summary>
[StateMachine]
public sealed partial class Depot
{
    private Deferred<int> _last;
    private int _waits;
    private int _fetches;

    [Command]
    public byte[] Fetch()
    {
        _fetches++;
        return new byte[4096];
    }

    [Command(TicketLapses = false)]
    public Reply<int> Wait()
    {
        _waits++;
        Reply<int> reply = Reply.Defer(out Deferred<int> ticket);
        _last = ticket;
        return reply;
    }

    [Command]
    public Reply<int> WaitOrLapse() => Wait();

    [Command]
    public bool Wake(int value, CommandContext context) => context.Complete(_last, value);

    [Query]
    public int Waits() => _waits;

    [Query]
    public int Fetches() => _fetches;
}
