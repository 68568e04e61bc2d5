using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Dike.Security;

/// <summary>Reads the files and selectors of <see cref="DikeTlsOptions"/>, and adds what a secret gives. Not thread-safe.</summary>
/// <param name="options">Where the certificates are.</param>
/// <param name="secret">The cluster's secret, if this process has it.</param>
/// <param name="node">The name for the secret's certificate, or null for a client.</param>
internal sealed class CertificateSource(DikeTlsOptions options, ClusterSecret? secret = null, string? node = null) : IDisposable
{
    private const int MaxFileBytes = 1 << 20;
    private const string NeedsProfile = "Windows keeps it in the user's profile, so turn on 'Load User Profile' for the IIS application pool, "
        + "or set WEBSITE_LOAD_USER_PROFILE=1 in Azure App Service";

    private readonly string? _path = options.Certificate.Path;
    private readonly string? _keyPath = options.Certificate.KeyPath;
    private readonly string? _password = options.Certificate.Password;
    private readonly string? _caPath = options.TrustedCa;
    private readonly Func<X509Certificate2>? _selectOwn = options.CertificateSelector;
    private readonly Func<X509Certificate2Collection>? _selectAuthorities = options.TrustedCaSelector;
    private readonly NamingRules _rules = new(options);

    // A handshake may still use a replaced certificate, so the garbage collector releases those while the process runs.
    private readonly List<WeakReference<X509Certificate2>> _loaded = [];
    private byte[] _digest = [];
    private TlsCredentials? _last;
    private SslStreamCertificateContext? _issued;

    /// <summary>Schannel cannot use a key that exists only in memory. An import writes it to a file, which disposal deletes.</summary>
    public bool ImportsKeys { get; init; } = OperatingSystem.IsWindows();

    /// <summary>Does that import. It fails on Windows without a user profile.</summary>
    public Func<byte[], X509Certificate2> LoadKey { get; init; } = static exported => X509CertificateLoader.LoadPkcs12(exported, null);

    /// <summary>Returns the same instance until the content changes. File times would miss a swapped symbolic link.</summary>
    /// <exception cref="TlsException">A setting is missing, or a file cannot be used.</exception>
    public TlsCredentials Read()
    {
        RequireOneSourceEach();
        byte[] certificate = ReadFile("Certificate:Path", _path);
        byte[] key = ReadFile("Certificate:KeyPath", _keyPath);
        byte[] bundle = ReadFile("TrustedCa", _caPath);
        X509Certificate2? own = _selectOwn?.Invoke();
        X509Certificate2Collection authorities = [.. _selectAuthorities?.Invoke() ?? []];
        byte[] digest = SHA256.HashData([.. certificate, .. key, .. bundle, .. own?.RawData ?? [], .. authorities.SelectMany(ca => ca.RawData)]);
        if (_last is not null && digest.AsSpan().SequenceEqual(_digest))
        {
            return _last;
        }

        AddAuthorities(bundle, authorities);
        X509Certificate2Collection chain = [.. authorities];
        own = own is not null ? Import(own) : _path is null ? null : ParseOwn(certificate, key, chain);
        if (own is { HasPrivateKey: false })
        {
            throw new TlsException($"the certificate '{own.Subject}' has no private key");
        }

        _issued ??= IssueFromSecret();
        SslStreamCertificateContext? context = own is null ? _issued : SslStreamCertificateContext.Create(own, chain, offline: true);
        _last = new TlsCredentials(context, [.. authorities, .. secret?.Authorities ?? []], _rules) { Secret = secret, FromSecret = _issued };
        _digest = digest;
        return _last;
    }

    /// <summary>Releases the keys that this source has loaded, but never a selector's certificate.</summary>
    public void Dispose()
    {
        foreach (WeakReference<X509Certificate2> loaded in _loaded)
        {
            if (loaded.TryGetTarget(out X509Certificate2? certificate))
            {
                certificate.Dispose();
            }
        }
    }

    private static byte[] ReadFile(string setting, string? path)
    {
        if (path is null)
        {
            return [];
        }

        // The message of a missing file would put the key into the log.
        if (path.Contains("-----BEGIN", StringComparison.Ordinal))
        {
            throw new TlsException($"{setting} holds PEM text; give the path of a file");
        }

        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            byte[] bytes = file.Length <= MaxFileBytes ? new byte[file.Length] : throw new IOException("it is larger than 1 MiB");
            file.ReadExactly(bytes);
            return bytes;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw new TlsException($"{setting} '{path}' cannot be read: {error.Message.TrimEnd('.')}", error);
        }
    }

    private SslStreamCertificateContext? IssueFromSecret()
    {
        if (secret is null)
        {
            return null;
        }

        // The CA is not sent along: each process has its own copy.
        X509Certificate2 issued = secret.Issue(node ?? ClusterSecret.ClientName, node is null ? DikeRole.Admin : DikeRole.Node);
        return SslStreamCertificateContext.Create(Import(Track(issued)), additionalCertificates: null, offline: true);
    }

    private X509Certificate2 Track(X509Certificate2 certificate)
    {
        _loaded.RemoveAll(loaded => !loaded.TryGetTarget(out _));
        _loaded.Add(new(certificate));
        return certificate;
    }

    private X509Certificate2 Import(X509Certificate2 own)
    {
        if (!ImportsKeys)
        {
            return own;
        }

        byte[] exported;
        try
        {
            exported = own.Export(X509ContentType.Pkcs12);
        }
        catch (CryptographicException)
        {
            // A key in a store or on a device may forbid its export. Schannel can use it where it is.
            return own;
        }

        try
        {
            return Track(LoadKey(exported));
        }
        catch (CryptographicException error)
        {
            throw new TlsException($"the private key cannot be imported ({error.Message.TrimEnd('.')}). {NeedsProfile}", error);
        }
    }

    private void RequireOneSourceEach()
    {
        if (_caPath is null ? _selectAuthorities is null && secret is null : _selectAuthorities is not null)
        {
            throw new TlsException("set either TrustedCa, the PEM file of the cluster's CA, or TrustedCaSelector");
        }

        if (_path is null ? (_keyPath ?? _password) is not null : _selectOwn is not null)
        {
            throw new TlsException("set either Certificate:Path, with its KeyPath or Password, or CertificateSelector");
        }
    }

    private void AddAuthorities(byte[] bundle, X509Certificate2Collection authorities)
    {
        try
        {
            authorities.ImportFromPem(Encoding.UTF8.GetString(bundle).TrimStart('\ufeff'));
        }
        catch (CryptographicException error)
        {
            throw new TlsException($"TrustedCa '{_caPath}' holds a damaged certificate", error);
        }

        if (authorities.Count == 0 && (_caPath is not null || _selectAuthorities is not null))
        {
            throw new TlsException(_caPath is null ? "TrustedCaSelector returned no certificate" : $"TrustedCa '{_caPath}' holds no PEM certificate");
        }
    }

    private X509Certificate2 ParseOwn(byte[] certificate, byte[] key, X509Certificate2Collection chain)
    {
        try
        {
            if (certificate.AsSpan().IndexOf("-----BEGIN"u8) < 0)
            {
                X509Certificate2Collection all = X509CertificateLoader.LoadPkcs12Collection(certificate, _password);
                chain.AddRange(all.Select(Track).ToArray());
                return all.FirstOrDefault(one => one.HasPrivateKey) ?? throw new CryptographicException("it has no private key");
            }

            string pem = Encoding.UTF8.GetString(certificate).TrimStart('\ufeff');
            string keyPem = _keyPath is null ? pem : Encoding.UTF8.GetString(key).TrimStart('\ufeff');
            chain.ImportFromPem(pem);
            X509Certificate2 own = string.IsNullOrEmpty(_password)
                ? X509Certificate2.CreateFromPem(pem, keyPem)
                : X509Certificate2.CreateFromEncryptedPem(pem, keyPem, _password);
            return Import(Track(own));
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new TlsException(
                $"Certificate:Path '{_path}' cannot be loaded as PEM or PFX ({error.Message.TrimEnd('.')}); check the file, KeyPath and Password"
                + (ImportsKeys ? $". If they are right, the key may have no place. {NeedsProfile}" : ""),
                error);
        }
    }
}
