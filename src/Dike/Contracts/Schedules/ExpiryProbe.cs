namespace Dike;

/// <summary>
/// What a node learns when it calls a key's expiry command with this in the context. The command then changes nothing.
/// Only generated code can reach the key's times and its period, and this works with the code of every generator that has expiry.
/// </summary>
internal sealed class ExpiryProbe
{
    /// <summary>The log time at which the key has been idle for its period.</summary>
    public long Deadline { get; set; } = long.MaxValue;

    /// <summary>Whether the machine has an <see cref="StateMachineAttribute.OnExpiry"/>, which may keep the key.</summary>
    public bool HasCommand { get; set; }
}
