using Dike;

namespace WebCounter;

[StateMachine]
public sealed partial class Counter
{
    private long _value;

    [Command]
    public long Add(long n) => _value = checked(_value + n);

    [Query]
    public long Read() => _value;
}
