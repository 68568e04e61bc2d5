using Dike.Node.Groups;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>What a leader has said to another group, as a call under one id.</summary>
internal sealed class Letter(HarnessNode from, TransactionCall said, Call call)
{
    private readonly ulong _boot = from.Boot;

    public TransactionCall Said { get; } = said;

    public Call Call { get; } = call;

    public List<Attempt> Attempts { get; } = [];

    public bool HasEnded { get; private set; }

    /// <summary>The first answer that ends a call; the others only say that an attempt brought nothing.</summary>
    public static CallResult? EndOf(IEnumerable<Attempt> attempts) =>
        attempts.Where(attempt => attempt.IsAnswered).Select(attempt => attempt.Result).FirstOrDefault(result => result.Status == CallStatus.Done || StoredResult.IsRefusal(result.Status));

    /// <summary>Tells the sender, if that process still runs, the answer or that none has come.</summary>
    public void End(StoredResult? instead = null)
    {
        HasEnded = true;
        if (from.IsUp && from.Boot == _boot)
        {
            from.CallEnded(Said, instead ?? (EndOf(Attempts) is { } result
                ? new StoredResult(result.Status, result.Slot, result.Code, result.Message, result.Value, false)
                : StoredResult.Aborted(Slot.None, "no answer")));
        }
    }
}

/// <summary>Groups of ledgers, numbered from 1, each in a harness of its own, and the letters between them.</summary>
internal sealed class GroupWorld(int seed, GroupOptions options, params int[] sizes)
{
    public GroupHarness[] Groups { get; } = [.. sizes.Select((nodes, index) => new GroupHarness(nodes, (10 * seed) + index, options, group: index + 1))];

    /// <summary>All that were ever written.</summary>
    public List<Letter> Letters { get; } = [];

    /// <summary>Which letters <see cref="Step"/> does not bring yet.</summary>
    public Predicate<Letter> Holds { get; set; } = _ => false;

    /// <summary>Which ones it loses, so that their senders hear that no answer has come.</summary>
    public Predicate<Letter> Loses { get; set; } = _ => false;

    public bool IsQuiet =>
        Letters.All(letter => letter.HasEnded) && Groups.All(group => group.Calls.Count == 0 && group.Leader is { Core.Log.IsQuiet: true });

    public GroupHarness Of(string key) => Groups[Transact.GroupOf(key) - 1];

    public void TakeLetters()
    {
        foreach (GroupHarness group in Groups)
        {
            Letters.AddRange(group.Calls.Select(one => new Letter(one.Node, one.Call, CallOf(one.Call))));
            group.Calls.Clear();
        }
    }

    /// <summary>Sends a call to the leader of its key's group.</summary>
    public Attempt Send(Call call)
    {
        var attempt = new Attempt(call);
        Of(call.Key).ElectLeader().Submit(attempt);
        return attempt;
    }

    public CallResult Call(Call call) => Await(Send(call));

    public long[] Tokens(string key) => Calls.Values(Call(Calls.Query(Ledger.ReadTokens, key, timeoutMs: 600_000)));

    public CallResult Await(Attempt attempt)
    {
        RunUntil(() => attempt.IsAnswered);
        return attempt.Result;
    }

    public void RunUntil(Func<bool> condition)
    {
        for (int step = 0; step < 2_000; step++)
        {
            Step();
            if (condition())
            {
                return;
            }
        }

        Assert.Fail($"seed {seed}: the condition does not come true");
    }

    /// <summary>One tick without faults.</summary>
    public void Step()
    {
        Array.ForEach(Groups, group => group.TickAll());
        TakeLetters();
        foreach (Letter letter in Letters.Where(letter => !letter.HasEnded && !Holds(letter)).ToArray())
        {
            if (Loses(letter) || Letter.EndOf(letter.Attempts) is not null)
            {
                letter.End();
            }
            else if (Of(letter.Call.Key).Leader is { } leader)
            {
                letter.Attempts.Add(new Attempt(letter.Call));
                leader.Submit(letter.Attempts[^1]);
            }
        }

        Array.ForEach(Groups, group => group.Settle());
    }

    private Call CallOf(TransactionCall said)
    {
        Call call = Of(said.To.Key).NewCaller().Send(said.Message, said.To.Key);
        return said.DirectTimeoutMs > 0 ? call with { CommandId = SystemCommands.SessionlessIdOf(said.Message) } : call;
    }
}
