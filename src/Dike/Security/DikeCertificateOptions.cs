namespace Dike;

/// <summary>The files of a certificate and its private key.</summary>
public sealed class DikeCertificateOptions
{
    /// <summary>A PFX file, or a PEM file with the certificate followed by any intermediates. Default: none.</summary>
    public string? Path { get; set; }

    /// <summary>The PEM file of the private key. Default: the key is in <see cref="Path"/>.</summary>
    public string? KeyPath { get; set; }

    /// <summary>The password of the PFX file or of an encrypted PEM key. Default: none.</summary>
    public string? Password { get; set; }
}
