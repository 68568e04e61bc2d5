using Dike;

namespace DikeNamespace;

/// <summary>Each key has its own counter. The fields are the replicated state.</summary>
[StateMachine]
public sealed partial class Counter
{
    private long _value;

    /// <summary>Counts up, and returns the new value.</summary>
    /// <param name="n">Zero or more.</param>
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

    /// <summary>Returns the value.</summary>
    [Query]
    public long Read() => _value;
}
