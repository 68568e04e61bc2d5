namespace Dike.Uniqueness;

/// <summary>A unique value outside a transaction.</summary>
public sealed class DikeUniqueValue
{
    /// <summary>The rejection code of a claim of another owner's value.</summary>
    public const string TakenCode = "unique-taken";

    /// <summary>The rejection code of a release of another owner's value.</summary>
    public const string NotOwnerCode = "unique-not-owner";

    private readonly ICallChannel _channel;

    internal DikeUniqueValue(ICallChannel channel) => _channel = channel;

    /// <summary>Looks the value up.</summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>Its owner, or null if it is free.</returns>
    public Task<string?> OwnerAsync(CancellationToken cancellationToken = default) => _channel.CallAsync<ValueTuple, string?>(
        UniqueContract.Owner, default, static (ref _, _) => { }, UniqueContract.ReadOwner, cancellationToken);

    /// <inheritdoc cref="DikeUniqueCommands.Claim"/>
    public Task ClaimAsync(string owner, CancellationToken cancellationToken = default) =>
        _channel.CallAsync(UniqueContract.Claim, UniqueContract.Checked(owner), UniqueContract.WriteOwner, cancellationToken);

    /// <inheritdoc cref="DikeUniqueCommands.Release"/>
    public Task ReleaseAsync(string owner, CancellationToken cancellationToken = default) =>
        _channel.CallAsync(UniqueContract.Release, UniqueContract.Checked(owner), UniqueContract.WriteOwner, cancellationToken);
}
