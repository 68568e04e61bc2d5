using System.Xml.Linq;
using Dike.Hosting;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Dike.AspNetCore.DataProtection;

/// <summary>
/// The application's key ring in the cluster. The framework's interface is synchronous, so its two methods block. The framework caches what it
/// has read, and reads again once a day. Thread-safe.
/// </summary>
internal sealed class KeyRepository(IDikeClient client, IOptions<DataProtectionOptions> options) : IXmlRepository
{
    private static readonly DikeCallOptions Fresh = new() { Timeout = TimeSpan.FromSeconds(2) };
    private static readonly DikeCallOptions Stale = Fresh with { Consistency = Consistency.Stale };
    private static readonly XName RequiresEncryption = XName.Get("requiresEncryption", "http://schemas.asp.net/2015/03/dataProtection");

    /// <summary>The ring as the caller has last read it. The framework reads, decides on a new key and stores it in one flow.</summary>
    private readonly AsyncLocal<string?> _seen = new();

    private readonly Lock _gate = new();
    private volatile string? _copy;
    private volatile DikeException? _firstFailure;

    /// <summary>Null if a test cluster has replaced the host's node.</summary>
    public static KeyRepository? Of(IServiceProvider services) =>
        services.GetService<DataProtectionRegistration>() is null ? null : services.GetRequiredService<KeyRepository>();

    /// <summary>Why a host without keys could not read them, and what to do.</summary>
    public static string Explain(DikeException error) => error switch
    {
        DikeNotFoundException =>
            $"The cluster has no ring '{DataProtectionContract.Name}' yet. It is created once every node has a build that calls PersistKeysToDike "
            + "or AddDataProtectionKeys.",
        _ => error.Message,
    };

    public IReadOnlyCollection<XElement> GetAllElements()
    {
        string elements = ReadOrFail();
        _seen.Value = elements;
        return Parse(elements);
    }

    public void StoreElement(XElement element, string friendlyName)
    {
        string? seen = IsKey(element) ? _seen.Value : null;
        _seen.Value = null;
        StoreAsync(element.ToString(SaveOptions.DisableFormatting), seen).GetAwaiter().GetResult();
    }

    /// <summary>Without a quorum it takes what any replica has, or else what this host has read before.</summary>
    /// <exception cref="DikeException">The host has never read the ring, and cannot now.</exception>
    public async Task<string> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            try
            {
                return await ReadAsync(Fresh, cancellationToken).ConfigureAwait(false);
            }
            catch (DikeException error) when (error.IsTransient)
            {
                return await ReadAsync(Stale, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (DikeException) when (_copy is { } copy)
        {
            return copy;
        }
    }

    /// <summary>The ids of the keys whose secret is not encrypted.</summary>
    public static IEnumerable<Guid> PlainKeysIn(string elements) =>
        from key in Parse(elements)
        where IsKey(key) && key.Descendants().Any(part => (bool?)part.Attribute(RequiresEncryption) == true)
        select (Guid)key.Attribute("id")!;

    private static bool IsKey(XElement element) => element.Name == "key";

    private static XElement[] Parse(string elements) => [.. XElement.Parse($"<ring>{elements}</ring>").Elements()];

    /// <summary>After one failure only the <see cref="KeyLoader"/> tries again, so that requests do not block all threads.</summary>
    private string ReadOrFail()
    {
        if (_copy is not null || _firstFailure is null)
        {
            try
            {
                return ReadAsync(CancellationToken.None).GetAwaiter().GetResult();
            }
            catch (DikeException error)
            {
                _firstFailure = error;
            }
        }

        throw new DikeUnavailableException($"This host has not read its Data Protection keys yet. {Explain(_firstFailure)}", CommandId.None);
    }

    private async Task<string> ReadAsync(DikeCallOptions call, CancellationToken cancellationToken)
    {
        string? before = _copy;
        string elements = await DataProtectionContract.ReadAsync(Open(call), cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            // A replica that lags, or a read that another has overtaken, must not take a key or a revocation away. A restore does.
            bool isLatest = ReferenceEquals(call, Fresh) && ReferenceEquals(before, _copy);
            _copy = !isLatest && _copy?.Length > elements.Length ? _copy : elements;
            return _copy;
        }
    }

    /// <summary>
    /// Of hosts that find the same key missing, only the first stores one. The framework reads again after a store, so the others take that key.
    /// With a key each, a host would reject the cookies of the later ones until its next read.
    /// </summary>
    private async Task StoreAsync(string element, string? seen)
    {
        try
        {
            await DataProtectionContract.AddAsync(Open(null), element, seen?.Length ?? DataProtectionContract.AnyLength).ConfigureAwait(false);
        }
        catch (CommandRejectedException changed) when (changed.RejectionCode == DataProtectionContract.ChangedCode && seen is not null)
        {
            string elements = await ReadAsync(Fresh, CancellationToken.None).ConfigureAwait(false);
            if (!elements.StartsWith(seen, StringComparison.Ordinal) || !Parse(elements[seen.Length..]).Any(IsKey))
            {
                await StoreAsync(element, elements).ConfigureAwait(false);
            }
        }
    }

    private ICallChannel Open(DikeCallOptions? call) =>
        client.Get(DataProtectionContract.Client, options.Value.ApplicationDiscriminator is { Length: > 0 } name ? name : "default", call);
}
