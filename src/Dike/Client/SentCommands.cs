namespace Dike.Client;

/// <summary>
/// The commands and transactions that one asynchronous flow has sent through any client, such as those of an HTTP request. It keeps only the
/// calls whose end it has not seen, so a flow that never ends takes no more memory than its open calls.
/// </summary>
internal sealed class SentCommands : IDisposable
{
    private static readonly AsyncLocal<SentCommands?> OfFlow = new();

    private readonly Queue<Task> _open = new();
    private bool _mayHaveApplied;
    private bool _isEnded;

    public static SentCommands? Current => OfFlow.Value;

    /// <summary>Notes the commands of the calling asynchronous method and of all that it starts, until the result is disposed.</summary>
    public static SentCommands Begin() => OfFlow.Value = new();

    /// <summary>Notes a command or a transaction, if the flow wants that.</summary>
    /// <returns>The same task.</returns>
    public static TTask Note<TTask>(TTask call)
        where TTask : Task
    {
        OfFlow.Value?.Add(call);
        return call;
    }

    /// <summary>Whether a call other than the one that has thrown <paramref name="failure"/> was applied, or may have been, or still runs.</summary>
    public bool MayHaveAppliedBesides(Exception failure)
    {
        lock (_open)
        {
            return _mayHaveApplied || _open.Any(call => !call.IsCompleted || MayHaveApplied(call, failure));
        }
    }

    /// <summary>Work that the flow has started can outlive it.</summary>
    public void Dispose()
    {
        lock (_open)
        {
            _isEnded = true;
            _open.Clear();
        }
    }

    private static bool MayHaveApplied(Task ended, Exception? except)
    {
        try
        {
            // A canceled task gives its exception only in this way.
            ended.GetAwaiter().GetResult();
            return true;
        }
#pragma warning disable CA1031 // The exception belongs to the code that awaits the call.
        catch (Exception error)
#pragma warning restore CA1031
        {
            return error != except && OutcomeOf(error) is Outcome.Applied or Outcome.Unknown;
        }
    }

    private static Outcome OutcomeOf(Exception error) => error switch
    {
        DikeException known => known.Outcome,
        DikeCanceledException canceled => canceled.Outcome,
        ArgumentException or ObjectDisposedException => Outcome.NotApplied,

        // The user's code may have thrown while the result was decoded.
        _ => Outcome.Unknown,
    };

    private void Add(Task call)
    {
        lock (_open)
        {
            while (!_mayHaveApplied && _open.TryPeek(out Task? oldest) && oldest.IsCompleted)
            {
                _mayHaveApplied = MayHaveApplied(_open.Dequeue(), except: null);
            }

            if (!_mayHaveApplied && !_isEnded)
            {
                _open.Enqueue(call);
            }
        }
    }
}
