using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dike.Node.Tests.Running;

namespace Dike.Node.Tests.Security;

/// <summary>Issues certificates that <c>dike certs</c> does not: intermediates, alternative names, and several values in one RDN.</summary>
internal sealed class CompanyPki : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private int _files;

    public X509Certificate2 Root { get; } = Authority("root", null);

    public static X509Certificate2 Authority(string name, X509Certificate2? issuer, int lastDay = 90) =>
        Sign($"CN={name}", issuer, lastDay, X509BasicConstraintsExtension.CreateForCertificateAuthority());

    public static X509Certificate2 Leaf(X509Certificate2 issuer, string subject, string names = "", int lastDay = 60)
    {
        var alternatives = new SubjectAlternativeNameBuilder();
        alternatives.AddIpAddress(System.Net.IPAddress.Loopback);
        foreach (string name in names.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            Action<string> add = name.AsSpan().Contains(':') ? uri => alternatives.AddUri(new Uri(uri))
                : name.AsSpan().Contains('@') ? alternatives.AddEmailAddress
                : alternatives.AddDnsName;
            add(name);
        }

        return Sign(subject, issuer, lastDay, alternatives.Build(critical: subject is ""));
    }

    /// <summary>Writes the files, over the earlier ones if the options have any.</summary>
    public DikeTlsOptions Install(DikeTlsOptions tls, X509Certificate2 trusted, params X509Certificate2[] chain)
    {
        using ECDsa key = chain[0].GetECDsaPrivateKey()!;
        File.WriteAllText(tls.TrustedCa ??= NewPath(), trusted.ExportCertificatePem());
        File.WriteAllLines(tls.Certificate.Path ??= NewPath(), [.. chain.Select(one => one.ExportCertificatePem()), key.ExportPkcs8PrivateKeyPem()]);
        return tls;
    }

    public void Dispose() => _directory.Dispose();

    private static X509Certificate2 Sign(string subject, X509Certificate2? issuer, int lastDay, X509Extension extension)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using ECDsa? issuerKey = issuer?.GetECDsaPrivateKey();
        var request = new CertificateRequest(Encode(subject), key, HashAlgorithmName.SHA256) { CertificateExtensions = { extension } };
        using X509Certificate2 signed = request.Create(
            issuer?.SubjectName ?? request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuerKey ?? key),
            TestAuthority.Now.AddDays(-30),
            TestAuthority.Now.AddDays(lastDay),
            RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }

    private static X500DistinguishedName Encode(string subject)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        writer.PushSequence();
        foreach (string part in subject.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            using AsnWriter.Scope set = writer.PushSetOf();
            foreach (string value in part.Split('+'))
            {
                using AsnWriter.Scope pair = writer.PushSequence();
                writer.WriteObjectIdentifier(value[0] == 'C' ? "2.5.4.3" : "2.5.4.11");
                writer.WriteCharacterString(UniversalTagNumber.UTF8String, value[3..]);
            }
        }

        writer.PopSequence();
        return new X500DistinguishedName(writer.Encode());
    }

    private string NewPath() => Path.Combine(_directory.Path, $"{Interlocked.Increment(ref _files)}.pem");
}
