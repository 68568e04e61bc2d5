using Dike.Node.Replicated;

namespace Dike.Node.Tests.Running;

/// <summary>The build of a machine that the contract file records.</summary>
[StateMachine("Purse")]
internal sealed partial class OldPurse
{
    private long _sum;

    [Command]
    public long Add(long n) => _sum += n;

    [Query]
    public long Read() => _sum;
}

/// <summary>The next build: a member, a parameter and a command more.</summary>
[StateMachine("Purse")]
internal sealed partial class NewPurse
{
    private long _fees;
    private long _sum;

    [Command]
    public long Add(long n, long fee = 0)
    {
        _fees += fee;
        return _sum += n - fee;
    }

    [Command]
    public long Refund() => _sum += _fees;

    [Query]
    public long Read() => _sum;
}

/// <summary>A build whose argument has as many bytes, which mean something else.</summary>
[StateMachine("Purse")]
internal sealed partial class BrokenPurse
{
    private long _sum;

    [Command]
    public long Add(double n) => _sum += (long)n;

    [Query]
    public long Read() => _sum;
}

/// <summary>The same of the state.</summary>
[StateMachine("Purse")]
internal sealed partial class FloatingPurse
{
    [SameUnitAs(typeof(long))]
    private double _sum;

    [Command]
    public long Add(long n) => (long)(_sum += n);

    [Query]
    public long Read() => (long)_sum;
}

/// <summary>A build that keeps a fee without a new version, and answers as before.</summary>
[StateMachine("Purse")]
internal sealed partial class GreedyPurse
{
    private long _sum;

    [Command]
    public long Add(long n) => (_sum += n - 1) + 1;

    [Query]
    public long Read() => _sum;
}

/// <summary>A build that tells by its answers under which version it runs.</summary>
[StateMachine("Purse", Version = 2, MinVersion = 1)]
internal sealed partial class SecondPurse
{
    private long _sum;

    [Command]
    public long Add(long n, CommandContext context) => _sum += n * context.Version;

    [Query]
    public long Read() => _sum;
}

internal static class Purses
{
    /// <summary>A real build keeps the name of its class. The two parts that differ only by that name are excused here.</summary>
    public static void AddSecond(StateMachineCollection machines) =>
        machines.Add(new MachineType<SecondPurse> { Guards = new MachineType<SecondPurse>().Guards + "machine\t2\nstate _sum\t2\n" });
}

/// <summary>A build that cannot replay what the first one has written.</summary>
[StateMachine("Purse", Version = 2, MinVersion = 2)]
internal sealed partial class HastyPurse
{
    private long _sum;

    [Command]
    public long Add(long n) => _sum += 2 * n;

    [Query]
    public long Read() => _sum;
}

/// <summary>One state per partition.</summary>
[StateMachine(Scope = StateScope.Partition)]
internal sealed partial class SharedPurse
{
    private long _sum;

    [Command]
    public void Add(long n) => _sum += n;

    [Query]
    public long Divide(long n) => n / _sum;
}
