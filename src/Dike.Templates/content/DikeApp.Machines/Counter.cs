using Dike;

namespace DikeNamespace;

/// <summary>Each key has its own counter. The fields are the replicated state.</summary>
[StateMachine]
public sealed partial class Counter
{
    private long _value;

    [Command]
    public Reply<long> Add(long n)
    {
        if (n < 0)
        {
            return Reply.Reject<long>("negative", "A counter only counts up.");
        }

        _value = checked(_value + n);
        return _value;
    }

    [Query]
    public long Read() => _value;
}
