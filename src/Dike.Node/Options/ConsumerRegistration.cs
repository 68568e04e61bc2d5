using System.Diagnostics.CodeAnalysis;
using Dike.Node.Replicated;
using Dike.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.Node;

/// <summary>Checks what <c>AddConsumer</c> is given, and turns it into a <see cref="ConsumerPolicy"/>.</summary>
internal static class ConsumerRegistration
{
    /// <exception cref="DikeConfigurationException">The name or an option is invalid, or the machine has no events.</exception>
    public static void Add(
        List<ConsumerPolicy> known, MachineContract machine, string name, DikeConsumerOptions options, Func<DikeEvent[], EffectContext, Task> consume)
    {
        string? problem = !ConsumerOrder.IsName(name) ? "its name needs 1 to 64 ASCII letters, digits, '-', '_' or '.'"
            : known.Exists(other => other.Consumer == name) ? "the machine has another consumer of that name. Give each its own"
            : machine.Events.IsEmpty ? "the machine has no events. Declare them with [Publishes<T>]"
            : options.MaxBatchSize is < 1 or > 65_536 ? "MaxBatchSize must be 1 to 65,536"
            : options.MaxConcurrency < 1 ? "MaxConcurrency must be 1 or more"
            : options.Timeout <= TimeSpan.Zero || options.MaxRetryDelay <= TimeSpan.Zero ? "Timeout and MaxRetryDelay must be above zero"
            : !Enum.IsDefined(options.Start) ? "Start must be Oldest, Now or CurrentStates"
            : options.Start == DikeConsumerStart.CurrentStates && machine.Scope != StateScope.Key ? "CurrentStates needs a state for each key"
            : null;
        if (problem is not null)
        {
            throw new DikeConfigurationException($"The consumer '{name}' of {machine.Name} cannot be added: {problem}.", CommandId.None);
        }

        var retries = new EffectAttribute
        {
            Timeout = TextOf(options.Timeout),
            RetryDelay = "100ms",
            MaxRetryDelay = TextOf(options.MaxRetryDelay),
            MaxConcurrency = options.MaxConcurrency,
        };
        StartConsumer? start = options.Start == DikeConsumerStart.Oldest ? null : new(name, options.Start == DikeConsumerStart.CurrentStates);
        known.Add(new ConsumerPolicy(machine, name, retries)
        {
            MaxBatchSize = options.MaxBatchSize,
            Start = start,
            SkipsDropped = options.IsStartSet && start is null,
            ConsumeAsync = consume,
            IsTimeoutSet = options.IsTimeoutSet,
        });
    }

    /// <summary>Its awaits keep the synchronization context, by which a virtual node holds the batch on its thread.</summary>
    public static async Task ConsumeAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        DikeEvent[] events, EffectContext context)
        where T : class, IDikeConsumer
    {
        T? registered = context.Services.GetService<T>();
        T? own = registered is null ? ActivatorUtilities.CreateInstance<T>(context.Services) : null;
        try
        {
            await (registered ?? own)!.ConsumeAsync(events, context.CancellationToken).ConfigureAwait(true);
        }
        finally
        {
            if (own is IAsyncDisposable disposable)
            {
                await disposable.DisposeAsync().ConfigureAwait(true);
            }
            else
            {
                (own as IDisposable)?.Dispose();
            }
        }
    }

    private static string TextOf(TimeSpan time) =>
        FormattableString.Invariant($"{(int)Math.Clamp(Math.Ceiling(time.TotalMilliseconds), 1, int.MaxValue)}ms");
}
