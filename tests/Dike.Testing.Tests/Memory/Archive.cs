namespace Dike.Testing.Tests.Memory;

/// <summary>Commands without arguments that leave large results.</summary>
[StateMachine]
public sealed partial class Archive
{
    public const int ResultBytes = 256 << 10;

    private readonly Queue<Deferred<byte[]>> _readers = [];
    private int _fetches;
    private Deferred<int> _ticket;

    [Command]
    public byte[] Fetch()
    {
        _fetches++;
        return new byte[ResultBytes];
    }

    [Command]
    public Reply<byte[]> Compute()
    {
        _fetches++;
        return Reply.From(_ => new byte[ResultBytes]);
    }

    [Command]
    public Reply<int> Wait() => Reply.Defer(out _ticket);

    [Command(TicketLapses = false)]
    public Reply<byte[]> Order()
    {
        Reply<byte[]> later = Reply.Defer(out Deferred<byte[]> ticket);
        _readers.Enqueue(ticket);
        return later;
    }

    [Command]
    public void Deliver(CommandContext context) => context.Complete(_readers.Dequeue(), new byte[4 * ResultBytes]);

    [Query]
    public int Fetches() => _fetches;
}
