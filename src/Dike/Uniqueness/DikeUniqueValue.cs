using Dike.Client;

namespace Dike.Uniqueness;

/// <summary>A unique value outside a transaction.</summary>
public sealed class DikeUniqueValue
{
    /// <summary>The rejection code of a claim of another owner's value.</summary>
    public const string TakenCode = UniqueContract.TakenCode;

    /// <summary>The rejection code of a release of another owner's value.</summary>
    public const string NotOwnerCode = "unique-not-owner";

    // Null for no value.
    private readonly ICallChannel? _channel;
    private readonly string _spelling;
    private readonly bool _hasOneTry;

    internal DikeUniqueValue(ICallChannel? channel, string spelling, bool hasOneTry)
    {
        _channel = channel;
        _spelling = spelling;
        _hasOneTry = hasOneTry;
    }

    /// <summary>Looks the value up.</summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>Its owner, or null if it is free.</returns>
    public async Task<string?> OwnerAsync(CancellationToken cancellationToken = default)
    {
        if (_channel is null)
        {
            return null;
        }

        string? owner = await _channel
            .CallAsync(UniqueContract.Owner, _spelling, UniqueContract.WriteText, UniqueContract.ReadOwner, cancellationToken).ConfigureAwait(false);
        return owner is not null && Open(cancellationToken) is var (claims, value)
            ? await claims.ConfirmAsync(value, owner).ConfigureAwait(false)
            : owner;
    }

    /// <summary>Gives the value to an owner until it is released. Rejects with <see cref="TakenCode"/> if it has another one.</summary>
    /// <param name="owner">A key, or any other name.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>A task that ends once the owner has the value.</returns>
    public Task ClaimAsync(string owner, CancellationToken cancellationToken = default)
    {
        UniqueContract.Checked(owner);
        return Open(cancellationToken) is var (claims, value)
            ? claims.SendAsync([new ManualClaim(value, owner, _spelling)], _hasOneTry, Send)
            : Send();

        Task Send() =>
            _channel?.CallAsync(UniqueContract.Claim, (owner, _spelling), UniqueContract.WriteClaim, cancellationToken) ?? Task.CompletedTask;
    }

    /// <inheritdoc cref="DikeUniqueCommands.Release"/>
    public Task ReleaseAsync(string owner, CancellationToken cancellationToken = default) =>
        _channel?.CallAsync(UniqueContract.Release, (UniqueContract.Checked(owner), _spelling), UniqueContract.WriteClaim, cancellationToken)
        ?? Task.CompletedTask;

    /// <summary>Null for a fake, and for another ring than the one that transactions claim in.</summary>
    private (ManualClaims Claims, string Value)? Open(CancellationToken cancellationToken) =>
        _channel is KeyChannel own && own.RequestOf(UniqueContract.Owner, default) is { Ring: UniqueContract.Name } request
            ? (new ManualClaims(new UniqueCalls(own.Shell, request.Timeout, cancellationToken)), request.Key)
            : null;
}
