namespace Dike.Node.Tests.Promises;

/// <summary>A balance, a list of the calls that have run, and a queue of waiting callers.</summary>
[StateMachine]
[StateIndex("ByLabel", nameof(_label))]
public sealed partial class Wallet
{
    private readonly List<int> _calls = [];
    private readonly Queue<Deferred<int>> _waiting = [];
    private long _balance;
    private string _label = "";

    /// <summary>Returns how many calls have run on this key.</summary>
    [Command]
    public int Note(int call)
    {
        _calls.Add(call);
        return _calls.Count;
    }

    [Command]
    public long Add(long amount) => _balance += amount;

    [Command]
    public Reply Refuse() => Reply.Reject("no");

    [Command]
    public void Label(string label) => _label = label;

    [Command]
    public void Erase(CommandContext context) => context.Erase();

    [Command]
    public Reply<int> Wait(int call)
    {
        _calls.Add(call);
        Reply<int> later = Reply.Defer(out Deferred<int> ticket);
        _waiting.Enqueue(ticket);
        return later;
    }

    /// <summary>Counts the call in the balance, and never answers it.</summary>
    [Command]
    public Reply<int> WaitInVain()
    {
        _balance++;
        return Reply.Defer(out Deferred<int> _);
    }

    /// <summary>Gives each waiting caller its own number. Returns how many tickets could be completed once, and how many twice.</summary>
    [Command]
    public (int Once, int Twice) Release(CommandContext context)
    {
        int once = 0;
        int twice = 0;
        while (_waiting.TryDequeue(out Deferred<int> ticket))
        {
            once += context.Complete(ticket, _calls[^(_waiting.Count + 1)]) ? 1 : 0;
            twice += context.Complete(ticket, -1) ? 1 : 0;
        }

        return (once, twice);
    }

    [Query]
    public int[] Calls() => [.. _calls];

    [Query]
    public int Noted() => _calls.Count;

    [Query]
    public long Balance() => _balance;
}
