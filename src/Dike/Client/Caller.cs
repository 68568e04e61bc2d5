using System.Runtime.CompilerServices;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Who waits for a call, whatever the type of its value. Told under the lock of <see cref="ClientShell"/>, and goes on on a thread of the pool.</summary>
internal interface ICaller : IThreadPoolWorkItem
{
    /// <summary>What stops the waiting; set before the call ends, or never.</summary>
    CancellationTokenRegistration Registration { set; }

    /// <summary>The call has ended with one of the two. Nothing of the caller's code runs before the work item does.</summary>
    void End(Frame? reply, Exception? error);
}

/// <summary>
/// The task of one call and the work item that completes it, in one object: asynchronous methods between the generated client and the core would each cost one more. Values are decoded and
/// continuations run on the pool, never on the thread that reads a connection.
/// </summary>
internal abstract class Caller<TResult> : TaskCompletionSource<TResult>, ICaller
{
    private Frame? _reply;
    private Exception? _error;

    public CancellationTokenRegistration Registration { private get; set; }

    public void End(Frame? reply, Exception? error)
    {
        WireFormat.Require((reply is null) != (error is null));
        (_reply, _error) = (reply, error);
    }

    public void Execute()
    {
        Registration.Unregister();
        if (_error is not null)
        {
            SetFromTask(Failed(_error));
            return;
        }

        TResult value;
        try
        {
            value = ValueOf(_reply!);
        }
#pragma warning disable CA1031 // A constructor of the user's may throw anything; it belongs to who awaits the value, and would end the process here.
        catch (Exception error)
#pragma warning restore CA1031
        {
            SetException(error);
            return;
        }

        SetResult(value);
    }

    /// <summary>A task that has ended with an error. It counts as canceled if that is the error, and still throws that very exception, which says whether the command was applied.</summary>
    public static Task<TResult> Failed(Exception error)
    {
        var builder = AsyncTaskMethodBuilder<TResult>.Create();
        builder.SetException(error);
        return builder.Task;
    }

    protected abstract TResult ValueOf(Frame reply);
}

/// <summary>Wants the answer as it is.</summary>
internal sealed class FrameCaller : Caller<Frame>
{
    protected override Frame ValueOf(Frame reply) => reply;
}
