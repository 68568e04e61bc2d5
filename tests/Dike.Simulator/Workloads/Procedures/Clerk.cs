namespace Dike.Testing.Workloads;

/// <summary>What a procedure or a transaction appends. The first letter of a key names its class.</summary>
/// <param name="Entry">The number that each ledger gets.</param>
/// <param name="Keys">All different.</param>
/// <param name="Last">What the last command does.</param>
/// <param name="Catches">Whether the procedure tries to go on after a refusal.</param>
/// <param name="Checks">Whether it compares the index and the owners of titles with the states, after its changes.</param>
internal sealed record LedgerPost(int Entry, string[] Keys, StepKind Last, bool Catches, bool Checks);

/// <summary>Runs procedures over ledgers with all four kinds of rollback. A check that fails throws.</summary>
[StateMachine]
internal sealed partial class Clerk
{
    public const int KeysOfClass = 3;
    public const string BrokenCode = "broken";

    private int _postponed;

    [Command]
    public void PostByTimer(LedgerPost post, CommandContext context)
    {
        _postponed++;
        context.After(this, TimeSpan.Zero).Post(post);
    }

    [Command]
    public void PostByMessage(LedgerPost post, CommandContext context)
    {
        _postponed++;
        context.Send<Clerk>("other").Post(post);
    }

    [Command]
    public void GreetLater(string visitor, int milliseconds, CommandContext context)
    {
        _postponed++;
        context.After(this, TimeSpan.FromMilliseconds(milliseconds)).Greet(visitor);
        context.Send<Clerk>("other").Greet(visitor);
    }

    [Procedure(Internal = true)]
    private static void Greet(string visitor, ProcedureContext call) => call.Visitor(visitor).Greet();

    /// <returns>The place of the entry in each ledger.</returns>
    [Procedure]
    private static int[] Post(LedgerPost post, ProcedureContext call)
    {
        int[] places = new int[post.Keys.Length];
        for (int step = 0; step < places.Length; step++)
        {
            try
            {
                places[step] = Write(call, post.Keys[step], post.Entry, step == places.Length - 1 ? post.Last : StepKind.Append);
                Require(call, EndOf(call, post.Keys[step]).LastEntry == post.Entry, "a query misses the procedure's own change");
            }
            catch (Exception) when (post.Catches)
            {
                places[step] = -1;
            }
        }

        if (post.Checks)
        {
            CheckScrolls(call);
        }

        return places;
    }

    [Procedure]
    private static void SwapTitles(string one, string other, ProcedureContext call)
    {
        string first = call.Scroll(one).Title();
        call.Scroll(one).Retitle(call.Scroll(other).Title());
        call.Scroll(other).Retitle(first);
        CheckScrolls(call);
    }

    [Procedure]
    private static void Retitle(string key, string title, ProcedureContext call) => call.Scroll(key).Retitle(title);

    [Procedure(ReadOnly = true)]
    private static int[] Measure(string[] keys, bool checks, ProcedureContext call)
    {
        if (checks)
        {
            CheckScrolls(call);
        }

        return [.. keys.Select(key => EndOf(call, key).Length)];
    }

    private static int Write(ProcedureContext call, string key, int entry, StepKind kind) => key[0] switch
    {
        'l' => call.Ledger(key).Write(entry, 0, kind, false).Place,
        'c' => call.LargeLedger(key).Write(entry, 0, kind, false).Place,
        's' => call.Scroll(key).Write(entry, 0, kind, false).Place,
        _ => call.Album(key).Write(entry, 0, kind, false).Place,
    };

    private static LedgerEnd EndOf(ProcedureContext call, string key) => key[0] switch
    {
        'l' => call.Ledger(key).End(),
        'c' => call.LargeLedger(key).End(),
        's' => call.Scroll(key).End(),
        _ => call.Album(key).End(),
    };

    private static void CheckScrolls(ProcedureContext call)
    {
        ProcedureMatches listed = call.ScrollPartitions().ByLength();
        string[] all = ["s0", "s1", "s2"];
        string[] existing = [.. all.Where(key => call.Scroll(key).Exists)];
        Require(call, listed.SequenceEqual(existing.OrderBy(key => call.Scroll(key).End().Length)), "the index differs from the states");
        IEnumerable<int> lengths = listed.Select(key => call.Scroll(key).LengthPlus(1, []));
        int total = call.Scroll("s0").LengthPlus(500, lengths);
        Require(call, total == call.Scroll("s0").End().Length + 500 + lengths.Sum(), "a lazy argument has changed another");
        foreach (string key in existing)
        {
            string title = call.Scroll(key).Title();
            Require(call, title.Length == 0 || call.ScrollPartitions().OwnerOfTitle(title) == key, "a title has another owner");
        }
    }

    private static void Require(ProcedureContext call, bool holds, string failure)
    {
        if (!holds)
        {
            call.Reject(BrokenCode, failure);
        }
    }
}
