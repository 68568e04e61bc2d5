namespace Dike.Node.Tests.Groups.Packed;

/// <summary>A counter with two values that do not survive a restore.</summary>
[StateMachine]
public sealed partial class Fragile
{
    public const long Refused = 100;
    public const long Altered = 200;

    private long _value;

    [Command]
    public void Add(long amount) => _value += amount;

    [Query]
    public long Read() => _value;

#pragma warning disable DIKE0062 // The fault under test.
    partial void OnRestored() => _value = _value == Refused ? throw new InvalidOperationException("Refused.") : _value % Altered;
#pragma warning restore DIKE0062
}
