namespace Dike.Release;

/// <summary>Keeps its callers waiting. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine]
public sealed partial class Booth
{
    private readonly Queue<Deferred<int>> _waiting = [];
    private string _served = "";

    [Command]
    public Reply<int> Wait() => Enqueue();

    [Command(TicketLapses = true)]
    public Reply<int> WaitBriefly() => Enqueue();

    /// <summary>Notes for each ticket whether it could still be answered.</summary>
    [Command]
    public void Serve(CommandContext context)
    {
        while (_waiting.TryDequeue(out Deferred<int> ticket))
        {
            _served += context.Complete(ticket, 1) ? "[open]" : "[lapsed]";
        }
    }

    [Query]
    public int Waiting() => _waiting.Count;

    [Query]
    public string Served() => _served;

    private Reply<int> Enqueue()
    {
        Reply<int> later = Reply.Defer<int>(out Deferred<int> ticket);
        _waiting.Enqueue(ticket);
        return later;
    }
}
