using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Dike.Security;

/// <summary>Turns a list of shared secrets into certificates. Thread-safe. The derivations are part of the wire format.</summary>
/// <remarks>
/// Each secret gives a CA, and the first one signs this process's certificate, for callers that know only the CA. The certificate also
/// carries a proof of each secret. So two processes trust each other if their lists have any secret in common, whatever their clocks say.
/// </remarks>
internal sealed class ClusterSecret
{
    /// <summary>The TLS server name that asks a node for its secret's certificate, in case it has another one too.</summary>
    public const string ServerName = "secret.dike.invalid";

    /// <summary>The name of a client that holds the secret, in logs and for the host's access rule.</summary>
    public const string ClientName = "cluster-secret";

    public const string Mismatch = $"the two ends have no secret in common; give both the same {SecretFormat.Names}. "
        + "A caller with a token or certificate needs the files that 'dike certs --from-secret' writes for the nodes' first secret";

    private const string AuthorityPrefix = "CN=Dike secret CA ";
    private const string ProofAttribute = "2.5.4.46";
    private const int KeyBytes = 32;
    private const int ProofBytes = 16;

    private static readonly DateTimeOffset NotBefore = DateTimeOffset.UnixEpoch;
    private static readonly DateTimeOffset NotAfter = new(9999, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly byte[] _signingKey;
    private readonly byte[][] _proofKeys;

    /// <param name="list">A value that <see cref="SecretFormat"/> accepts.</param>
    public ClusterSecret(string list)
    {
        string[] secrets = [.. SecretFormat.Split(list).Distinct(StringComparer.Ordinal)];
        byte[][] authorityKeys = [.. secrets.Select(secret => Derive(secret, "dike secret 1 authority"u8))];
        _signingKey = authorityKeys[0];
        _proofKeys = [.. secrets.Select(secret => Derive(secret, "dike secret 1 proof"u8))];
        Authorities = [.. authorityKeys.Select(CreateAuthority)];
    }

    /// <summary>The CA of each secret, without its private key. All processes derive the same names and keys, but not the same bytes.</summary>
    public X509Certificate2Collection Authorities { get; }

    /// <summary>Whether a certificate claims to come from some cluster's secret. It proves nothing.</summary>
    public static bool IsNamedBy(X509Certificate2 certificate) => certificate.Issuer.StartsWith(AuthorityPrefix, StringComparison.Ordinal);

    /// <summary>The first secret's CA with its private key, to issue certificates for lesser roles.</summary>
    public X509Certificate2 OpenAuthority()
    {
        using ECDsa key = OpenKey(_signingKey);
        return Authorities[0].CopyWithPrivateKey(key);
    }

    /// <summary>A certificate with a new private key, which never expires.</summary>
    public X509Certificate2 Issue(string name, DikeRole role)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X500DistinguishedNameBuilder subject = CertificateRequests.SubjectOf(name, role);
        byte[] publicKey = key.ExportSubjectPublicKeyInfo();
        foreach (byte[] proofKey in _proofKeys)
        {
            subject.Add(ProofAttribute, ProofOf(proofKey, publicKey), UniversalTagNumber.PrintableString);
        }

        using ECDsa signer = OpenKey(_signingKey);
        CertificateRequest request = CertificateRequests.ForHolder(subject.Build(), role, key, Authorities[0]);
        using X509Certificate2 issued = Sign(request, Authorities[0].SubjectName, signer);
        return issued.CopyWithPrivateKey(key);
    }

    /// <summary>
    /// Whether a holder of one of these secrets has made the certificate's key. The handshake proves that the other end has that key.
    /// The certificate's name and role need no proof, because a holder of the secret could issue any.
    /// </summary>
    public bool IsProvenBy(X509Certificate2 certificate)
    {
        try
        {
            byte[] publicKey = certificate.PublicKey.ExportSubjectPublicKeyInfo();
            byte[][] expected = [.. _proofKeys.Select(key => Encoding.ASCII.GetBytes(ProofOf(key, publicKey)))];
            return CertificateFields.SubjectValues(certificate, ProofAttribute)
                .Select(proof => Encoding.ASCII.GetBytes(proof ?? ""))
                .Any(proof => expected.Any(own => CryptographicOperations.FixedTimeEquals(own, proof)));
        }
        catch (Exception error) when (error is AsnContentException or CryptographicException)
        {
            return false;
        }
    }

    private static byte[] Derive(string secret, ReadOnlySpan<byte> purpose)
    {
        byte[] key = new byte[KeyBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, Encoding.ASCII.GetBytes(secret), key, salt: [], purpose);
        return key;
    }

    private static string ProofOf(byte[] key, byte[] publicKey) => Convert.ToHexStringLower(HMACSHA256.HashData(key, publicKey), 0, ProofBytes);

    // Without its top bit, the number is below the order of the curve.
    private static ECDsa OpenKey(byte[] derived) =>
        ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = [(byte)(derived[0] & 0x7F), .. derived.AsSpan(1)] });

    private static X509Certificate2 CreateAuthority(byte[] derived)
    {
        using ECDsa key = OpenKey(derived);
        string id = Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()), 0, 4);
        CertificateRequest request = CertificateRequests.ForAuthority(AuthorityPrefix + id, key);
        return Sign(request, request.SubjectName, key);
    }

    private static X509Certificate2 Sign(CertificateRequest request, X500DistinguishedName issuer, ECDsa key) =>
        request.Create(issuer, X509SignatureGenerator.CreateForECDsa(key), NotBefore, NotAfter, RandomNumberGenerator.GetBytes(16));
}
