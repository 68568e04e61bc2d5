using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>The fields of the certificates that Dike issues itself.</summary>
internal static class CertificateRequests
{
    public static CertificateRequest ForAuthority(string subject, ECDsa key)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    public static X500DistinguishedNameBuilder SubjectOf(string name, DikeRole? role)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        if (role is not null)
        {
            subject.AddOrganizationalUnitName(TlsIdentity.UnitOf(role.Value));
        }

        return subject;
    }

    public static CertificateRequest ForHolder(X500DistinguishedName subject, DikeRole? role, ECDsa key, X509Certificate2 authority)
    {
        OidCollection usages = [new Oid(TlsCredentials.ClientAuth)];
        if (role == DikeRole.Node)
        {
            usages.Add(new Oid(TlsCredentials.ServerAuth));
        }

        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, true, false));
        return request;
    }
}
