using System.Security.Cryptography;
using Dike.Client;
using Dike.Hosting;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Dike.AspNetCore.DataProtection;

/// <summary>Reads the key ring in the background until that succeeds, so that no request has to wait for it.</summary>
internal sealed class KeyLoader(IServiceProvider services, ILogger<KeyLoader> logger) : BackgroundService
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Takes the place of the framework's loader, which would hold up the host's start while there is no quorum or ring. That one gets nothing
    /// to load. If it were removed, the next call of <c>AddAuthentication</c> would add it again.
    /// </summary>
    public static void AddTo(IServiceCollection services)
    {
        ServiceDescriptor? own = services.FirstOrDefault(one => !one.IsKeyedService && one.ImplementationType?.Name == "DataProtectionHostedService");
        if (own?.ImplementationType is { } type)
        {
            using ServiceProvider idle = new ServiceCollection()
                .AddSingleton<IKeyRingProvider, NoKeys>().AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance).BuildServiceProvider();
            services[services.IndexOf(own)] = ServiceDescriptor.Singleton((IHostedService)ActivatorUtilities.CreateInstance(idle, type));
        }

        services.AddHostedService<KeyLoader>();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (BuildTimeHost.IsCurrent || KeyRepository.Of(services) is not { } repository)
        {
            return;
        }

        // The first key is made at its first use. Until then the ring stays empty, so that a backup can be restored into it.
        if (await ReadAsync(repository, stoppingToken).ConfigureAwait(false) is { Length: > 0 } elements)
        {
            try
            {
                services.GetRequiredService<IDataProtectionProvider>().CreateProtector(DataProtectionContract.Name).Protect([]);
                ReportPlainKeys(elements);
            }
            catch (CryptographicException)
            {
                // The framework has logged the cause, and tries again at the next use.
            }
        }
    }

    /// <summary>Only the app can revoke them, because that also destroys whatever it has protected for long.</summary>
    private void ReportPlainKeys(string elements)
    {
        if (services.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlEncryptor is null)
        {
            return;
        }

        IEnumerable<Guid> valid = services.GetRequiredService<IKeyManager>().GetAllKeys().Where(key => !key.IsRevoked).Select(key => key.KeyId);
        if (string.Join(", ", valid.Intersect(KeyRepository.PlainKeysIn(elements))) is { Length: > 0 } keys)
        {
            WebLog.PlainKeys(logger, keys);
        }
    }

    private async Task<string> ReadAsync(KeyRepository repository, CancellationToken stoppingToken)
    {
        HashSet<DikeErrorCode> logged = [];
        while (true)
        {
            try
            {
                return await repository.ReadAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (DikeException error)
            {
                if (logged.Add(error.Code))
                {
                    string reason = KeyRepository.Explain(error);
                    WebLog.KeysUnread(logger, error.IsTransient ? LogLevel.Information : LogLevel.Warning, reason);
                }
            }

            await Task.Delay(RetryPause, stoppingToken).ConfigureAwait(false);
        }
    }

    private sealed class NoKeys : IKeyRingProvider
    {
        public IKeyRing GetCurrentKeyRing() => throw new InvalidOperationException("Dike loads the key ring in the background.");
    }
}
