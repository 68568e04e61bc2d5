using System.ComponentModel;
using Dike.Client;

namespace Dike;

/// <summary>Transactions that return their commands' values.</summary>
/// <remarks>As an extension, the overload applies only where the delegate does not fit the one without values.</remarks>
public static class DikeTransactionExtensions
{
    /// <summary>
    /// As <see cref="IDikeClient.TransactAsync(Action{IDikeTransaction}, DikeCallOptions, CancellationToken)"/>, but each command with a value
    /// gives a <see cref="TransactionResult{T}"/>.
    /// </summary>
    /// <typeparam name="TResult">Whatever holds the results, such as a tuple or a list.</typeparam>
    /// <param name="dike">The client.</param>
    /// <param name="build">Lists the commands and returns their results. Called once, before anything is sent.</param>
    /// <param name="options">The timeout, the id of the whole transaction, and the ring of commands that name none.</param>
    /// <param name="cancellationToken">Stops the waiting, not the transaction.</param>
    /// <returns>What <paramref name="build"/> returned, once the transaction has committed.</returns>
    /// <exception cref="NotSupportedException">The client is a fake, or the result holds a lazy sequence of commands.</exception>
    public static async Task<TResult> TransactAsync<TResult>(
        this IDikeClient dike,
        Func<DikeResultTransaction, TResult> build,
        DikeCallOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(dike);
        ArgumentNullException.ThrowIfNull(build);
        TResult results = default!;
        await dike.TransactAsync(Build, options, cancellationToken).ConfigureAwait(false);
        return results;

        void Build(IDikeTransaction transaction)
        {
            TransactionBuilder builder = transaction as TransactionBuilder
                ?? throw new NotSupportedException($"{dike.GetType()} cannot return the values of a transaction. Test with DikeTestCluster.");
            results = build(new DikeResultTransaction(builder));
            if (results is Task)
            {
                throw new NotSupportedException(Fail.AsynchronousTransaction);
            }

            if (new LazyCommands(builder).AreIn(results))
            {
                throw new NotSupportedException(LazyCommands.Refusal);
            }
        }
    }

    /// <summary>Keeps an asynchronous delegate from compiling: the transaction would be sent at its first <c>await</c>.</summary>
    [Obsolete(Fail.AsynchronousTransaction, error: true)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static Task<TResult> TransactAsync<TResult>(
        this IDikeClient dike,
        Func<DikeResultTransaction, Task<TResult>> build,
        DikeCallOptions? options = null,
        CancellationToken cancellationToken = default) => throw new NotSupportedException(Fail.AsynchronousTransaction);
}
