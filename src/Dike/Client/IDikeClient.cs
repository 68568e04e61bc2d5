using System.ComponentModel;

namespace Dike;

/// <summary>
/// The entrance for callers. Generated accessors extend it: <c>dike.Arithmetic("somekey").AddAsync(15)</c>. Thread-safe; one per process and cluster is enough.
/// </summary>
public interface IDikeClient
{
    /// <summary>Administration of the cluster.</summary>
    IDikeAdmin Admin { get; }

    /// <summary>A typed client of one key. Cheap; sends nothing.</summary>
    /// <typeparam name="TClient">The generated interface.</typeparam>
    /// <param name="contract">The generated contract.</param>
    /// <param name="key">1 to 512 bytes of UTF-8, no lone surrogates.</param>
    /// <param name="options">What to choose for calls through the result.</param>
    /// <returns>The typed client.</returns>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a legal key.</exception>
    /// <exception cref="DikeConfigurationException">The machine was built with faults, or one of its types has content here that the build has not seen.</exception>
    [EditorBrowsable(EditorBrowsableState.Advanced)]
    TClient Get<TClient>(ClientContract<TClient> contract, string key, DikeCallOptions? options = null)
        where TClient : class;

    /// <summary>
    /// Applies commands on several keys, of any machines, all or none, and as if at one instant between the call and its end:
    /// <c>await dike.TransactAsync(tx => { tx.Account("alice").Withdraw(10); tx.Account("bob").Deposit(10); })</c>. Like a command it takes effect once, however often it is sent.
    /// </summary>
    /// <remarks>Two-phase commit over groups that agree by Paxos (Gray and Lamport, "Consensus on Transaction Commit", 2006), with locks that are taken in one order.</remarks>
    /// <param name="build">Names up to 256 commands; called once, before anything is sent. Those on one key run in its order. For their
    /// values, see <see cref="DikeTransactionExtensions"/>.</param>
    /// <param name="options">The timeout, the id of the whole transaction, and the ring of commands that name none.</param>
    /// <param name="cancellationToken">Stops the waiting, not the transaction.</param>
    /// <returns>A task that ends when the transaction is committed.</returns>
    /// <exception cref="CommandRejectedException">A command was rejected, so none was applied.</exception>
    /// <exception cref="CommandFailedException">A handler threw, deferred its reply or had it computed by a delegate, so no command was applied.</exception>
    /// <exception cref="DikeAbortedException">A group did not answer in time, so no command was applied.</exception>
    /// <exception cref="DikeException">As for a command; its outcome is that of all commands.</exception>
    /// <exception cref="NotSupportedException">The client is a fake that has no transactions.</exception>
    Task TransactAsync(Action<IDikeTransaction> build, DikeCallOptions? options = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType()} takes plain calls only. Implement {nameof(IDikeClient)}.{nameof(TransactAsync)}.");

    /// <summary>Keeps an asynchronous delegate from compiling: the transaction would be sent at its first <c>await</c>, with half of its commands.</summary>
    /// <param name="build">The delegate.</param>
    /// <param name="options">Not used.</param>
    /// <param name="cancellationToken">Not used.</param>
    /// <returns>Never.</returns>
    [Obsolete(Fail.AsynchronousTransaction, error: true)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    sealed Task TransactAsync(Func<IDikeTransaction, Task> build, DikeCallOptions? options = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException(Fail.AsynchronousTransaction);
}
