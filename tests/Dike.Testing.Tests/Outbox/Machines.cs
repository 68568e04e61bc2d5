namespace Dike.Testing.Tests.Outbox;

[StateMachine]
internal sealed partial class Till
{
    private int _sent;

    [Command]
    public int Bank(string ring, string key, int cents, CommandContext context)
    {
        context.Send<Safe>(key, ring).Store(new Safe.Bag(cents, "coins"));
        return ++_sent;
    }

    [Command]
    public void Knock(string ring, CommandContext context) => context.Send<Safe>("key", ring).Knock();

    [Command]
    public void Hoard(int bytes, CommandContext context) => context.Send<Safe>("key", "later").Store(new Safe.Bag(0, new string('x', bytes)));

    /// <summary>Sends so many messages, each of which sends two more until the depth is used up.</summary>
    [Command]
    public void Spread(int count, int depth, CommandContext context)
    {
        for (int index = 0; index < count && depth > 0; index++)
        {
            context.Send<Till>(++_sent % 2 == 0 ? "a" : "b").Spread(2, depth - 1);
        }
    }

    [Query]
    public int Sent() => _sent;
}

[StateMachine]
internal sealed partial class Safe
{
    private string _content = "";

    [Command(Internal = true)]
    public void Store(Bag bag) => _content += $"{checked((uint)bag.Cents)} {bag.Label};";

    [Command(Internal = true)]
    public void Knock() => _content += "knock;";

    [Query]
    public string Content() => _content;

    public sealed record Bag(int Cents, string Label);
}

/// <summary>A member of a message is renamed, widened and moved, and a command is gone.</summary>
[StateMachine(nameof(Safe))]
internal sealed partial class NewSafe
{
    private string _content = "";

    [Command(Internal = true)]
    public void Store(Bag bag) => _content += $"{bag.Label} {bag.Worth};";

    [Query]
    public string Content() => _content;

    public sealed record Bag(string Label, [property: RenamedFrom("Cents")] long Worth);
}

[StateMachine("Wallet")]
internal sealed partial class ReportingWallet
{
    private int _spent;

    [Effect(Result = nameof(Reported))]
    public static Task<int> Report(int amount) => Task.FromException<int>(new IOException($"no report of {amount}"));

    [Command]
    public long Pay(int amount, CommandContext context)
    {
        context.Start(this).Report(amount);
        return _spent;
    }

    [Command(Internal = true)]
    public void Reported(EffectResult<int> result) => _spent += result.Value;

    [Query]
    public long Spent() => _spent;
}

/// <summary>The effect is fixed, and has other types.</summary>
[StateMachine("Wallet")]
internal sealed partial class FixedReportingWallet
{
    private int _spent;

    [Effect(Result = nameof(Reported))]
    public static Task<long> Report(long amount) => Task.FromResult(2 * amount);

    [Command(Internal = true)]
    public void Reported(EffectResult<long> result) => _spent += (int)result.Value;

    [Query]
    public long Spent() => _spent;
}

/// <summary>The effect has become a command.</summary>
[StateMachine("Wallet")]
internal sealed partial class SelfReportingWallet
{
    private int _spent;

    [Command]
    public void Report(int amount) => _spent += amount;
}
