using System.Runtime.CompilerServices;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Sends queries as long polls, for watches and event feeds.</summary>
internal static class LongPoll
{
    /// <summary>
    /// Sends one logical poll. Without <paramref name="seenHash"/> it is answered at once, and fails like a query. With it, it outlasts
    /// outages and "unchanged" answers, and ends only with a value, a lasting error, a full node or the token.
    /// </summary>
    /// <param name="shell">The caller holds one of its <see cref="ClientShell.Watches"/>.</param>
    /// <param name="request">The query.</param>
    /// <param name="seenHash">The <see cref="CallResult.Message"/> of the previous answer, or null.</param>
    /// <param name="cancellationToken">Ends the poll, on the node too.</param>
    public static async Task<CallResult> NextAsync(ClientShell shell, KeyedRequest request, string? seenHash, CancellationToken cancellationToken)
    {
        KeyedRequest poll = request with
        {
            Consistency = Consistency.Linearizable,
            Timeout = seenHash is null ? request.Timeout : shell.Settings.Timeout,
            Extras = new CallExtras { Poll = new Poll(seenHash ?? "", 0) },
        };
        return (CallResult)await shell.CallAsync(poll, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The current value of a query, then changed ones. It polls only while its reader waits.</summary>
    public static async IAsyncEnumerable<TResult> WatchAsync<TResult>(
        ClientShell shell, KeyedRequest request, Func<ReadOnlyMemory<byte>, TResult> decode, [EnumeratorCancellation] CancellationToken token)
    {
        using WatchLimit.Lease lease = shell.Watches.Take();
        CallResult? last = null;
        while (true)
        {
            CallResult next = await NextAsync(shell, request, last?.Message, token).ConfigureAwait(false);

            // The node hashes its own layout, so a deploy changes the hash of an equal value.
            bool isNew = last is null || !next.Value.Span.SequenceEqual(last.Value.Span);
            if (isNew && last is not null && LogHistory.GoesBack(last, next, shell.Ring(request.Ring)))
            {
                throw new DikeCursorException(
                    DikeCursorProblem.Replaced,
                    $"The watch of {request.Machine}.{request.Method.Name} on key '{ErrorText.ShortKey(request.Key)}' in ring '{request.Ring}' "
                    + "has ended, because its partition was recovered, has lost commands or was created anew. "
                    + "The last value may show commands that are lost. Start a new watch to get the current value.");
            }

            last = next;
            if (isNew)
            {
                yield return decode(next.Value);
            }
        }
    }
}
