using System.ComponentModel;
using Dike.Client;

namespace Dike;

/// <summary>
/// Gathers the commands of a transaction that returns their values. Generated accessors extend it: <c>tx.Account("alice").Deposit(10)</c>.
/// For one thread, and only until the delegate that got it returns.
/// </summary>
public sealed class DikeResultTransaction : IDikeTransaction
{
    private readonly TransactionBuilder _builder;

    internal DikeResultTransaction(TransactionBuilder builder) => _builder = builder;

    /// <inheritdoc/>
    [EditorBrowsable(EditorBrowsableState.Advanced)]
    public TClient Get<TClient>(ClientContract<TClient> contract, string key, string? ring = null)
        where TClient : class => _builder.Get(contract, key, ring);

    /// <summary>Asks for the value of the command that was added last. Called by generated code.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TransactionResult<T> ResultOfLast<T>(Decode<T> decode) => _builder.ResultOfLast(decode);
}
