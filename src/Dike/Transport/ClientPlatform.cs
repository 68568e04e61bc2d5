using System.Security.Cryptography;

namespace Dike.Transport;

/// <summary>What a client takes from its surroundings. This class gives the operating system's; tests override it with virtual ones.</summary>
internal class ClientPlatform(TimeProvider time)
{
    public TimeProvider Time => time;

    /// <summary>A random number that no other process draws.</summary>
    public virtual ulong NextId() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>Where background work runs.</summary>
    public virtual TaskScheduler Scheduler => TaskScheduler.Default;

    /// <summary>Continues a caller whose call has ended, never on the current stack.</summary>
    public virtual void Resume(IThreadPoolWorkItem caller) => ThreadPool.UnsafeQueueUserWorkItem(caller, preferLocal: false);

    /// <inheritdoc cref="TcpConnection.ConnectAsync"/>
    public virtual async Task<IConnection> ConnectAsync(string address, TransportLimits limits, CancellationToken cancellationToken) =>
        await TcpConnection.ConnectAsync(address, limits, cancellationToken).ConfigureAwait(false);

    /// <summary>A pause between the calls of one operation. A test cluster keeps its clock running meanwhile, as it does for a call.</summary>
    public virtual Task DelayCallerAsync(TimeSpan pause) => Task.Delay(pause, time, CancellationToken.None);

    /// <summary>Starts background work, never on the current stack.</summary>
    public Task RunAsync(Func<Task> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach | TaskCreationOptions.HideScheduler, Scheduler)
            .Unwrap();
}
