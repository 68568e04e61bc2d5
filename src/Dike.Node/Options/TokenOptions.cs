namespace Dike.Node;

/// <summary>A token that a node accepts over TLS.</summary>
public sealed class TokenOptions
{
    /// <summary>What the caller gives as <see cref="DikeClientOptions.Token"/>: 16 to 512 printable ASCII characters without spaces.</summary>
    /// <remarks>White space around it is removed, such as the newline at the end of a mounted secret.</remarks>
    public string Secret { get; set => field = value?.Trim() ?? ""; } = "";

    /// <summary><see cref="DikeRole.Client"/>, which is the default, <see cref="DikeRole.Reader"/> or <see cref="DikeRole.Admin"/>.</summary>
    public DikeRole Role { get; set; } = DikeRole.Client;
}
