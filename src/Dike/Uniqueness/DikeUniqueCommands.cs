namespace Dike.Uniqueness;

/// <summary>A unique value within a transaction.</summary>
public sealed class DikeUniqueCommands
{
    // Null for no value.
    private readonly ICallChannel? _channel;
    private readonly string _spelling;

    internal DikeUniqueCommands(ICallChannel? channel, string spelling)
    {
        _channel = channel;
        _spelling = spelling;
    }

    /// <summary>Gives the value to an owner. Rejects with <see cref="DikeUniqueValue.TakenCode"/> if it has another one.</summary>
    /// <param name="owner">A key. If the transaction has a command for that key, the value is free once the key is gone.</param>
    public void Claim(string owner) =>
        _channel?.Ring.SendOneWay(UniqueContract.Claim, (UniqueContract.Checked(owner), _spelling), UniqueContract.WriteClaim);

    /// <summary>Frees the value, unless it is free. Rejects with <see cref="DikeUniqueValue.NotOwnerCode"/> if it has another owner.</summary>
    /// <param name="owner">The key that has claimed it.</param>
    public void Release(string owner) =>
        _channel?.Ring.SendOneWay(UniqueContract.Release, (UniqueContract.Checked(owner), _spelling), UniqueContract.WriteClaim);
}
