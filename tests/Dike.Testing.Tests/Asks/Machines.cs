using MemoryPack;

namespace Dike.Testing.Tests.Asks;

internal enum Errand
{
    Label,
    Pair,
    Maybe,
    Pack,
    Ignore,
    Queue,
    Compute,
    Relay,
    Ordered,
    Cancelled,
    Forgotten,
    Misdirected,
}

internal sealed record Sticker(string Text, int Size);

[MemoryPackable]
internal sealed partial record Crate(int Size);

internal abstract class Diary
{
    private readonly List<string> _lines = [];

    [Query]
    public string Lines() => string.Join("; ", _lines);

    protected void Note(string line) => _lines.Add(line);

    protected void Note<T>(AskResult<T> result) => Note(result.Succeeded ? $"<{result.Value}>" : $"{result.Outcome} {result.Code}: {result.Error}");
}

[StateMachine]
internal sealed partial class Buyer : Diary
{
    [Command]
    public Guid Buy(int count, CommandContext context, string? ring = null, TimeSpan? timeout = null) =>
        context.Ask<Shelf>("key", nameof(Taken), timeout, ring).Take(count);

    [Command]
    public void Run(Errand errand, CommandContext context, string? ring = null, TimeSpan? timeout = null)
    {
        Guid id = errand switch
        {
            Errand.Label => To(nameof(Labelled)).Label(),
            Errand.Pair => To(nameof(Paired)).Pair(1, 2),
            Errand.Maybe => To(nameof(Guessed)).Maybe(),
            Errand.Pack => To(nameof(Packed)).Pack(),
            Errand.Ignore => To(nameof(Done)).Label(),
            Errand.Queue => To(nameof(Taken)).Queue(),
            Errand.Compute => To(nameof(Taken)).Compute(),
            Errand.Relay => To(nameof(Done)).Relay(),
            Errand.Misdirected => To(nameof(Buy)).Take(1),
            _ => To(nameof(Taken)).Take(1),
        };
        if (errand == Errand.Ordered)
        {
            context.Send<Shelf>("key").Take(2);
            To(nameof(Taken)).Take(3);
        }
        else if (errand == Errand.Cancelled)
        {
            context.CancelEffect(id);
        }
        else if (errand == Errand.Forgotten)
        {
            context.Forget(dropWork: true);
        }

        AskTarget<Shelf> To(string reply) => context.Ask<Shelf>("key", reply, timeout, ring);
    }

    [Command]
    public void Count(CommandContext context) => Counted(default, context);

    [Command(Internal = true)]
    public void Counted(AskResult<int> result, CommandContext context)
    {
        if (result.Value < 1_100)
        {
            context.Ask<Shelf>("key", nameof(Counted)).Take(result.Value + 1);
            return;
        }

        Note(result);
    }

    [Command(Internal = true)]
    public void Taken(AskResult<int> result) => Note(result);

    [Command(Internal = true)]
    public void Labelled(AskResult<Sticker> result) => Note(result);

    [Command(Internal = true)]
    public void Paired(AskResult<(int Low, int High)> result) => Note(result);

    [Command(Internal = true)]
    public void Guessed(AskResult<int?> result) => Note(result);

    [Command(Internal = true)]
    public void Packed(AskResult<Crate> result) => Note(result);

    [Command(Internal = true)]
    public void Done(AskResult result) => Note($"{result.Outcome}{result.Error}");
}

[StateMachine]
internal sealed partial class Shelf : Diary
{
    [Command]
    public Reply<int> Take(int count)
    {
        Note($"{count}");
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return count > 0 ? count : Reply.Reject<int>("none", "Take söme.");
    }

    [Command]
    public Sticker Label(string text = "red") => new(text, 2);

    [Command]
    public (int Low, int High) Pair(params int[] all) => (all[0], all[1]);

    [Command]
    public int? Maybe() => null;

    [Command]
    public Crate Pack() => new(4);

    [Command]
    public Reply<int> Queue()
    {
        Note("queued");
        return Reply.Defer<int>(out _);
    }

    [Command]
    public Reply<int> Compute() => Reply.From(_ => new ValueTask<int>(1));

    [Command]
    public void Relay(CommandContext context) => context.Ask<Shelf>("other", nameof(Relayed)).Take(9);

    [Command(Internal = true)]
    public void Relayed(AskResult<int> result) => Note(result);
}

/// <summary>Its result has another unit.</summary>
[StateMachine(nameof(Shelf))]
internal sealed partial class GramShelf : Diary
{
    [Command]
    public long Take(int count) => 1_000L * count;

    [Migrate(nameof(Take))]
    private static long ToGrams(int old) => 1_000L * old;
}

[StateMachine(nameof(Buyer))]
internal sealed partial class GramBuyer : Diary
{
    [Command("Taken", Internal = true)]
    public void Weighed(AskResult<long> result) => Note(result);
}

[StateMachine(nameof(Shelf), Removed = ["method:Take"])]
internal sealed partial class EmptyShelf : Diary;

[StateMachine(nameof(Buyer), Removed = ["method:Taken"])]
internal sealed partial class RetiredBuyer : Diary;

[StateMachine(nameof(Buyer))]
internal sealed partial class CarelessBuyer : Diary;

[StateMachine(nameof(Buyer))]
internal sealed partial class ConfusedBuyer : Diary
{
    [Command(Internal = true)]
    public void Taken(int result) => Note($"{result}");
}
