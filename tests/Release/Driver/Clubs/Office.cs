using System.Collections.Concurrent;

namespace Dike.Release;

/// <summary>The services of the clubs, which record their work. Until <see cref="Open"/>, held work stays pending, and broken work gives up.</summary>
/// <param name="others">The services of a node's other machines.</param>
internal sealed class Office(IServiceProvider? others = null) : IOffice, IServiceProvider
{
    public const string Held = "held";
    public const string Broken = "broken";
    private const string Declined = "declined";

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The effects and events that have succeeded. Each may come twice, but only under one id.</summary>
    public ConcurrentDictionary<Guid, string> Served { get; } = [];

    public void Open() => _opened.TrySetResult();

    public object? GetService(Type serviceType) => serviceType.IsInstanceOfType(this) ? this : others?.GetService(serviceType);

    public async Task<string> CallAsync(string what, EffectContext effect)
    {
        await PassAsync(what, effect.CancellationToken);
        Served[effect.Id] = $"effect of {effect.Key}: {what}";
        return $"done: {what}";
    }

    private async Task PassAsync(string what, CancellationToken token)
    {
        bool isBroken = what.StartsWith(Broken, StringComparison.Ordinal) && !_opened.Task.IsCompleted;
        if (isBroken || what.StartsWith(Declined, StringComparison.Ordinal))
        {
            throw new PermanentEffectException(what);
        }

        if (what.StartsWith(Held, StringComparison.Ordinal))
        {
            await _opened.Task.WaitAsync(token);
        }
    }

    /// <summary>The consumer, which parks broken announcements.</summary>
    internal sealed class Press(Office office) : IDikeConsumer
    {
        public async Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
        {
            foreach (DikeEvent one in events)
            {
                string text = ((Announced)one.Data!).Text;
                await office.PassAsync(text, cancellationToken);
                office.Served[one.Id] = $"event {one.Sequence} of {one.Key}: {text}";
            }
        }
    }
}
