using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Effects;

/// <summary>A scoped service whose behaviour a test gives.</summary>
internal sealed class Gateway(Func<EffectContext, Task<string>> call) : IAsyncDisposable
{
    public bool IsDisposed { get; private set; }

    public static ServiceProvider Services(Func<EffectContext, Task<string>> call) =>
        new ServiceCollection().AddScoped(_ => new Gateway(call)).BuildServiceProvider(validateScopes: true);

    public Task<string> CallAsync(EffectContext effect) => call(effect);

    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return default;
    }
}
