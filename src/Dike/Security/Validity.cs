using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>When one certificate of a chain is valid.</summary>
internal sealed record Validity(string Description, DateTimeOffset NotBefore, DateTimeOffset NotAfter)
{
    private static readonly TimeSpan LongestNotice = TimeSpan.FromDays(30);

    public static Validity[] AllOf(X509Chain chain) =>
    [
        .. chain.ChainElements.Select(element => element.Certificate)
            .Select(one => new Validity(TlsIdentity.Describe(one), one.NotBefore.ToUniversalTime(), one.NotAfter.ToUniversalTime())),
    ];

    public string? Problem(DateTimeOffset now) =>
        now < NotBefore ? $"{Description} is not valid before {NotBefore:u}; check the clocks"
        : now > NotAfter ? $"{Description} expired at {NotAfter:u}; renew it"
        : null;

    /// <summary>Waits for the last quarter of the lifetime, so that a short-lived certificate that is renewed on time never warns.</summary>
    public string? Warning(DateTimeOffset now) => NotAfter - now < LongestNotice && NotAfter - now < (NotAfter - NotBefore) / 4
        ? $"{Description} {(now > NotAfter ? "expired" : "expires")} at {NotAfter:u}, and new connections fail from then on. "
            + "Renew it and replace its files; no restart is needed"
        : null;
}
