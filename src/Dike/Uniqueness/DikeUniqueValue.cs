namespace Dike.Uniqueness;

/// <summary>A unique value outside a transaction.</summary>
public sealed class DikeUniqueValue
{
    /// <summary>The rejection code of a claim of another owner's value.</summary>
    public const string TakenCode = "unique-taken";

    /// <summary>The rejection code of a release of another owner's value.</summary>
    public const string NotOwnerCode = "unique-not-owner";

    private readonly ICallChannel _channel;
    private readonly string _spelling;

    internal DikeUniqueValue(ICallChannel channel, string spelling)
    {
        _channel = channel;
        _spelling = spelling;
    }

    /// <summary>Looks the value up.</summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>Its owner, or null if it is free.</returns>
    public Task<string?> OwnerAsync(CancellationToken cancellationToken = default) =>
        _channel.CallAsync(UniqueContract.Owner, _spelling, UniqueContract.WriteText, UniqueContract.ReadOwner, cancellationToken);

    /// <inheritdoc cref="DikeUniqueCommands.Claim"/>
    public Task ClaimAsync(string owner, CancellationToken cancellationToken = default) =>
        _channel.CallAsync(UniqueContract.Claim, (UniqueContract.Checked(owner), _spelling), UniqueContract.WriteClaim, cancellationToken);

    /// <inheritdoc cref="DikeUniqueCommands.Release"/>
    public Task ReleaseAsync(string owner, CancellationToken cancellationToken = default) =>
        _channel.CallAsync(UniqueContract.Release, (UniqueContract.Checked(owner), _spelling), UniqueContract.WriteClaim, cancellationToken);
}
