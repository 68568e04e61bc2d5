using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>Reads the names that .NET does not expose: values that share one RDN, and URI and email alternative names.</summary>
internal static class CertificateFields
{
    public const string CommonName = "2.5.4.3";
    public const string OrganizationalUnit = "2.5.4.11";

    private const string SubjectAlternativeName = "2.5.29.17";
    private const int EmailTag = 1;
    private const int DnsTag = 2;
    private const int UriTag = 6;

    /// <summary>Every value of one attribute, with null for a value that is no string.</summary>
    /// <exception cref="AsnContentException">The subject is malformed.</exception>
    public static IEnumerable<string?> SubjectValues(X509Certificate2 certificate, string oid)
    {
        AsnReader subject = new AsnReader(certificate.SubjectName.RawData, AsnEncodingRules.DER).ReadSequence();
        while (subject.HasData)
        {
            AsnReader attributes = subject.ReadSetOf(skipSortOrderValidation: true);
            while (attributes.HasData)
            {
                AsnReader attribute = attributes.ReadSequence();
                if (attribute.ReadObjectIdentifier() == oid)
                {
                    var type = (UniversalTagNumber)attribute.PeekTag().TagValue;
                    yield return IsString(type) ? attribute.ReadCharacterString(type) : null;
                }
            }
        }
    }

    /// <exception cref="AsnContentException">The extension is malformed.</exception>
    public static IEnumerable<string> AlternativeNames(X509Certificate2 certificate)
    {
        if (certificate.Extensions[SubjectAlternativeName] is not { } extension)
        {
            yield break;
        }

        AsnReader names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            Asn1Tag tag = names.PeekTag();
            if (tag is not { TagClass: TagClass.ContextSpecific, TagValue: EmailTag or DnsTag or UriTag })
            {
                names.ReadEncodedValue();
                continue;
            }

            // An issuer checks each kind by its own policy, so a URI must not pass for a host name.
            string name = names.ReadCharacterString(UniversalTagNumber.IA5String, tag);
            if (name.Length > 0 && KindOf(name) == tag.TagValue)
            {
                yield return name;
            }
        }
    }

    private static int KindOf(ReadOnlySpan<char> name) => name.Contains(':') ? UriTag : name.Contains('@') ? EmailTag : DnsTag;

    private static bool IsString(UniversalTagNumber type) => type is UniversalTagNumber.UTF8String or UniversalTagNumber.PrintableString
        or UniversalTagNumber.IA5String or UniversalTagNumber.BMPString or UniversalTagNumber.T61String or UniversalTagNumber.NumericString;
}
