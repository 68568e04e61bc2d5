namespace Dike.Release;

/// <summary>Its timers fail until it has power. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine]
public sealed partial class Lamp
{
    private bool _hasPower;
    private int _flashes;

    /// <summary>Sets a timer whose argument has that many characters.</summary>
    [Command]
    public void FlashSoon(int length, CommandContext context) => context.After(this, TimeSpan.Zero).Flash(new string('x', length));

    /// <summary>Sets a timer that runs after the earlier ones, and adds 1,000.</summary>
    [Command]
    public void MarkSoon(CommandContext context) => context.After(this, TimeSpan.Zero).Mark();

    [Command]
    public void Connect() => _hasPower = true;

    [Query]
    public int Flashes() => _flashes;

    [Command(Internal = true)]
    internal void Mark() => _flashes += 1_000;

    [Command(Internal = true)]
    internal void Flash(string pattern)
    {
        if (!_hasPower)
        {
            throw new InvalidOperationException("no power");
        }

        _flashes++;
    }
}
