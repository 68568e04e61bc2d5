using System.Collections.Immutable;
using System.Text;
using Dike.Security;
using Dike.Settings;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Client;

/// <summary>The options and endpoints of a client after their check, as <see cref="ClientCore"/> and its shell use them.</summary>
internal sealed record ClientSettings(ImmutableArray<string> Endpoints, TimeSpan Timeout, int MaxInFlight, int MaxFrameBytes, string ClusterName)
{
    public static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(1);

    /// <summary>How long a breakpoint may last in Development. Well below the hour for which a group keeps an idle session.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(30);

    /// <summary>Zero for the calls between groups, whose senders have their own limits and retries.</summary>
    public int MaxQueuedBytes { get; init; }

    public int MaxWatches { get; init; } = WatchLimit.Default;

    /// <summary>The only cluster to talk to; empty as long as it is not known, and then the first node that answers decides.</summary>
    public Func<Guid> ClusterId { get; init; } = static () => Guid.Empty;

    /// <summary>Rings that the client's own node is about to create: a call waits for one that is missing.</summary>
    public ImmutableArray<string> DeclaredRings { get; init; } = [];

    /// <summary>Whether a call that begins now, and has no timeout of its own, gets <see cref="MaxTimeout"/>.</summary>
    public Func<bool>? WaitsLong { get; init; }

    /// <summary>Whether something like a breakpoint has delayed answers within the given time. Null where nothing excuses a delay.</summary>
    public Func<TimeSpan, bool>? ExcusesDelay { get; init; }

    /// <summary>Whether the application has left <see cref="Timeout"/> unset. Only then does <see cref="ExcusesDelay"/> extend it.</summary>
    public bool HasDefaultTimeout { get; init; }

    /// <summary>Null unless the client is that of a node's host.</summary>
    public IStartupCalls? Startup { get; init; }

    /// <summary>The certificates for the next connection, or null for plaintext. A node's own clients share the node's.</summary>
    public Func<TlsContext?> Tls { get; init; } = static () => null;

    /// <summary>The certificates that are disposed with this client.</summary>
    public TlsContext? OwnedTls { get; init; }

    /// <inheritdoc cref="HandshakeExtensions.Token"/>
    internal string? Token { get; init; }

    /// <exception cref="DikeConfigurationException">An option or endpoint is out of its range; the message names it, its value and the fix.</exception>
    public static ClientSettings Check(IReadOnlyList<string> endpoints, DikeClientOptions options)
    {
        string[] problems = [.. Problems(endpoints, options).Concat(CredentialProblems(options)).Select(problem => problem.Message)];
        if (problems.Length > 0)
        {
            throw new DikeConfigurationException(string.Join(Environment.NewLine, problems), CommandId.None);
        }

        ImmutableArray<string> addresses =
            [.. endpoints.SelectMany(AddressSetting.ValidItems).DistinctBy(address => address.Canonical).Select(address => address.Text)];
        TlsContext? tls = options.HasTls ? LoadTls(options) : null;
        return new ClientSettings(addresses, options.Timeout, options.MaxInFlight, options.MaxFrameBytes, options.ClusterName ?? "")
        {
            MaxQueuedBytes = options.MaxQueuedBytes,
            MaxWatches = options.MaxWatches,
            Tls = () => tls,
            OwnedTls = tls,
            Token = options.Token,
        };
    }

    private static TlsContext LoadTls(DikeClientOptions options)
    {
        try
        {
            return new TlsContext(options.Tls, node: null, options.LoggerFactory.CreateLogger<DikeClient>(), options.Secret);
        }
        catch (TlsException error)
        {
            throw Fail.BadOption("Tls", "not usable", error.Message);
        }
    }

    private static IEnumerable<DikeConfigurationException> Problems(IReadOnlyList<string> endpoints, DikeClientOptions options)
    {
        if (endpoints.Count == 0)
        {
            yield return Fail.BadOption("Endpoints", "an empty list", "give the address of at least one node, as host:port");
        }

        foreach (string item in endpoints.SelectMany(AddressSetting.InvalidItems))
        {
            yield return Fail.BadOption("Endpoints", item, AddressSetting.Advice);
        }

        if (options.Timeout <= TimeSpan.Zero || options.Timeout > MaxTimeout)
        {
            yield return Fail.BadOption("Timeout", options.Timeout, "give more than zero and at most 01:00:00");
        }

        if (options.MaxInFlight is < 1 or > 1 << 20)
        {
            yield return Fail.BadOption("MaxInFlight", options.MaxInFlight, "give 1 to 1048576");
        }

        if (options.MaxQueuedBytes is < 0 or > 1 << 30)
        {
            yield return Fail.BadOption("MaxQueuedBytes", options.MaxQueuedBytes, "give 0 to 1073741824");
        }

        if (options.MaxWatches is < 1 or > 1 << 20)
        {
            yield return Fail.BadOption("MaxWatches", options.MaxWatches, "give 1 to 1048576");
        }

        if (options.MaxFrameBytes is < FrameHeader.MinMaxFrameBytes or > FrameHeader.MaxMaxFrameBytes)
        {
            yield return Fail.BadOption(
                "MaxFrameBytes", options.MaxFrameBytes, $"give {FrameHeader.MinMaxFrameBytes} to {FrameHeader.MaxMaxFrameBytes}");
        }

        string clusterName = options.ClusterName ?? "";
        if (Encoding.UTF8.GetByteCount(clusterName) > FrameLimits.MaxNameBytes || FrameLimits.InvalidName(clusterName, "", mayBeEmpty: true) is not null)
        {
            yield return Fail.BadOption(
                "ClusterName", $"'{clusterName}'", $"give at most {FrameLimits.MaxNameBytes} bytes of UTF-8 without control characters, or null");
        }

        if (options.LoggerFactory is null || options.TimeProvider is null)
        {
            yield return Fail.BadOption("LoggerFactory and TimeProvider", "null", "leave them at their defaults");
        }
    }

    private static IEnumerable<DikeConfigurationException> CredentialProblems(DikeClientOptions options)
    {
        if (options.Token is not null && !TokenFormat.IsValid(options.Token))
        {
            yield return Fail.BadOption("Token", "malformed", TokenFormat.Advice);
        }

        if (options.Secret is not null && SecretFormat.Refuse(options.Secret) is var (fault, fix))
        {
            yield return Fail.BadOption("Secret", fault, fix);
        }

        if (options.Token is not null && !options.HasTls)
        {
            yield return Fail.BadOption("Token", "set without TLS", "set Tls.TrustedCa, because a token is never sent in plaintext");
        }
    }
}
