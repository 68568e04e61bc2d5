namespace Dike.Uniqueness;

/// <summary>A unique value within a transaction.</summary>
public sealed class DikeUniqueCommands
{
    private readonly ICallChannel _channel;

    internal DikeUniqueCommands(ICallChannel channel) => _channel = channel;

    /// <summary>Gives the value to an owner. Rejects with <see cref="DikeUniqueValue.TakenCode"/> if it has another one.</summary>
    /// <param name="owner">A key, such as the customer's.</param>
    public void Claim(string owner) => _channel.Ring.SendOneWay(UniqueContract.Claim, UniqueContract.Checked(owner), UniqueContract.WriteOwner);

    /// <summary>Frees the value, unless it is free. Rejects with <see cref="DikeUniqueValue.NotOwnerCode"/> if it has another owner.</summary>
    /// <param name="owner">The key that has claimed it.</param>
    public void Release(string owner) => _channel.Ring.SendOneWay(UniqueContract.Release, UniqueContract.Checked(owner), UniqueContract.WriteOwner);
}
