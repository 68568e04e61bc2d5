using Dike.Wire;

namespace Dike.Testing.Workloads;

/// <param name="Number">Counts a key's entries from 1.</param>
/// <param name="Entry">Unique for a call, so that a value which was never committed shows.</param>
internal sealed record Written(int Number, int Entry);

internal sealed record WidelyWritten(long Number, long Entry);

/// <summary>A list that publishes each entry. Its final content is what every watcher, reader and consumer is compared with.</summary>
internal abstract class DiaryBase
{
    private readonly List<int> _entries = [];

    [Query]
    public Written Latest() => new(_entries.Count, _entries.LastOrDefault());

    [Query]
    public int[] Entries() => [.. _entries];

    /// <summary>Some calls reject after they have published, which must leave nothing.</summary>
    protected static Reply End(int entry) => entry % 7 == 0 ? Reply.Reject("unlucky") : Reply.Done;

    /// <summary>Some calls pass the key on to its next owner, whose entries count from 1 again.</summary>
    protected static void MayLeave(int entry, CommandContext context)
    {
        if (entry % 3 == 0 && context.Level >= FeatureLevels.EventDeletions)
        {
            context.Forget();
        }
    }

    protected int Add(int entry)
    {
        _entries.Add(entry);
        return _entries.Count;
    }
}

#pragma warning disable CA1822 // A command is an instance method, even if it only sends.

/// <summary>The first build.</summary>
[StateMachine, Publishes<Written>]
internal sealed partial class Diary : DiaryBase
{
    [Command]
    public Reply Write(int entry, CommandContext context)
    {
        context.Publish(new Written(Add(entry), entry));
        if (entry % 3 == 0)
        {
            context.Publish(new Written(Add(-entry), -entry));
        }

        return End(entry);
    }

    [Command]
    public void Stay(int entry, CommandContext context)
    {
        context.Publish(new Written(Add(entry), entry));
        MayLeave(entry, context);
    }

    [Command]
    public void Forward(int entry, string to, CommandContext context) => context.Send<Diary>(to).Write(entry);
}

/// <summary>Its events have another layout.</summary>
[StateMachine(nameof(Diary), ClientName = nameof(WideDiary)), Publishes<WidelyWritten>(Name = nameof(Written))]
internal sealed partial class WideDiary : DiaryBase
{
    [Command]
    public Reply Write(int entry, CommandContext context)
    {
        context.Publish(new WidelyWritten(Add(entry), entry));
        if (entry % 3 == 0)
        {
            context.Publish(new WidelyWritten(Add(-entry), -entry));
        }

        return End(entry);
    }

    [Command]
    public void Stay(int entry, CommandContext context)
    {
        context.Publish(new WidelyWritten(Add(entry), entry));
        MayLeave(entry, context);
    }

    [Command]
    public void Forward(int entry, string to, CommandContext context) => context.Send<WideDiary>(to).Write(entry);
}
