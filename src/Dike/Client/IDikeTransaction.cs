using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>
/// Gathers the commands of one transaction, see <see cref="IDikeClient.TransactAsync(Action{IDikeTransaction}, DikeCallOptions, CancellationToken)"/>. Generated accessors extend it:
/// <c>tx.Account("alice").Withdraw(10)</c>. For one thread, and only until the delegate that got it returns.
/// </summary>
public interface IDikeTransaction
{
    /// <summary>A typed client of one key whose commands become part of the transaction. Called by generated code.</summary>
    /// <typeparam name="TClient">The generated interface of commands that are not waited for.</typeparam>
    /// <param name="contract">The generated contract.</param>
    /// <param name="key">1 to 512 bytes of UTF-8, no lone surrogates.</param>
    /// <param name="ring">The ring, where a machine has several. Default: the ring with the machine's wire name.</param>
    /// <returns>The typed client.</returns>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a legal key.</exception>
    [EditorBrowsable(EditorBrowsableState.Advanced)]
    [UnconditionalSuppressMessage("Trimming", "IL2091", Justification = "Only the constructor of a contract reads the methods of its client.")]
    TClient Get<TClient>(ClientContract<TClient> contract, string key, string? ring = null)
        where TClient : class;
}
