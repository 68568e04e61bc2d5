using Dike;

namespace LivePages;

#pragma warning disable DIKE0025 // These are builds of one machine, and a process hosts only one.

[StateMachine("Counter")]
internal sealed partial class Counter
{
    private long _value;

    [Command]
    public long Add() => ++_value;

    [Command]
    public Reply<long> Wait()
    {
        _value++;
        return Reply.Defer<long>(out _);
    }

    [Command]
    public Reply Notify() => Reply.Done.Then(_ => new TaskCompletionSource().Task);

    [Query]
    public long Read() => _value;
}

/// <summary>After a kill, this build cannot replay the other's log.</summary>
[StateMachine("Counter")]
internal sealed partial class EditedCounter
{
    private long _value;

    [Command]
    public long Add() => _value += 1000;

    [Command]
    public Reply<long> Wait() => Reply.Defer<long>(out _);

    [Command]
    public Reply Notify() => Reply.Done;

    [Query]
    public long Read() => _value;
}
