using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dike.Security;

namespace Dike.Node.Security;

/// <summary>Issues the certificates of <c>dike certs</c>, with ECDSA P-256 keys.</summary>
internal static class TrialCertificates
{
    public static X509Certificate2 CreateAuthority(DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        // Distinct names let messages, and a bundle of an old and a new CA, tell them apart.
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = CertificateRequests.ForAuthority($"CN=Dike trial CA {RandomNumberGenerator.GetHexString(8)}", key);
        return request.CreateSelfSigned(notBefore, notAfter);
    }

    public static X509Certificate2 Issue(X509Certificate2 authority, string name, DikeRole? role, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = CertificateRequests.ForHolder(CertificateRequests.SubjectOf(name, role).Build(), role, key, authority);
        using X509Certificate2 issued = request.Create(authority, notBefore, notAfter, RandomNumberGenerator.GetBytes(16));
        return issued.CopyWithPrivateKey(key);
    }

    /// <summary>Writes <c>NAME.crt</c> and <c>NAME.key</c>. Never overwrites a file.</summary>
    public static void Save(X509Certificate2 certificate, string directory, string name)
    {
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        Write(Path.Combine(directory, $"{name}.key"), key.ExportPkcs8PrivateKeyPem(), isSecret: true);
        Write(Path.Combine(directory, $"{name}.crt"), certificate.ExportCertificatePem(), isSecret: false);
    }

    private static void Write(string path, string pem, bool isSecret)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (isSecret && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var writer = new StreamWriter(path, options);
        writer.WriteLine(pem);
    }
}
