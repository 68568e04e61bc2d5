namespace Dike.TestCluster.Tests.Workflows;

/// <summary>A fake of all outside services. It counts a call once for each id.</summary>
public sealed class Services : IServiceProvider
{
    private readonly HashSet<Guid> _served = [];
    private readonly Dictionary<string, TaskCompletionSource> _held = [];

    public List<string> Calls { get; } = [];

    public List<Guid> Declined { get; } = [];

    /// <summary>Calls that give up.</summary>
    public HashSet<string> Broken { get; } = [];

    /// <summary>Calls that are retried until they are taken off the list.</summary>
    public HashSet<string> Down { get; } = [];

    public bool IsStuck => Down.Count + _held.Count > 0;

    public static async Task<string> CallAsync(string call, EffectContext effect)
    {
        var self = (Services)effect.Services.GetService(typeof(Services))!;
        if (self._held.TryGetValue(call, out TaskCompletionSource? release))
        {
            await release.Task.WaitAsync(effect.CancellationToken);
        }

        if (self.Down.Contains(call))
        {
            throw new IOException("down");
        }

        if (self.Broken.Contains(call))
        {
            self.Declined.Add(effect.Id);
            throw new PermanentEffectException("declined");
        }

        if (self._served.Add(effect.Id))
        {
            self.Calls.Add(call);
        }

        return call + " ok";
    }

    /// <summary>The attempts of this call run until they are released, or their token is cancelled.</summary>
    public void Hold(string call) => _held[call] = new();

    public void Release(string call)
    {
        _held.Remove(call, out TaskCompletionSource? release);
        release!.SetResult();
    }

    public bool HasServed(Guid id) => _served.Contains(id);

    public object? GetService(Type serviceType) => serviceType == typeof(Services) ? this : null;
}
