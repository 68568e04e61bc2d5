using System.Globalization;

namespace Dike.Wire;

/// <summary>
/// The extensible part of <see cref="Hello"/> and <see cref="Welcome"/>: a line <c>#dike name=value ...</c> before the contracts, in the same string.
/// Readers skip names that they do not know.
/// </summary>
/// <param name="Protocol">In a Hello, the newest version that the sender speaks. In a Welcome, the version chosen for the connection.</param>
/// <param name="FeatureLevel">The highest level that the sender's build supports.</param>
internal readonly record struct HandshakeExtensions(ushort Protocol, ushort FeatureLevel)
{
    private const string Prefix = "#dike ";

    /// <summary>What a handshake without the line means. Release 0.1 sends none, and must still hear why it is refused.</summary>
    private static HandshakeExtensions None => new(1, FeatureLevels.Initial);

    public static HandshakeExtensions OfThisBuild => new(Protocols.Newest, FeatureLevels.Newest);

    /// <summary>A client's secret, in a Hello over TLS. Not public, so that the record's <c>ToString</c> leaves it out.</summary>
    internal string? Token { get; init; }

    public NodeLimits? Limits { get; init; }

    /// <summary>Whether the node holds its declared rings back until a backup is restored. For clients.</summary>
    public bool AwaitsRestore { get; init; }

    /// <exception cref="InvalidFrameException">The line has no end, or a known extension has an illegal value.</exception>
    public static HandshakeExtensions Read(ref WireReader reader, out string contracts)
    {
        HandshakeExtensions extensions = None;
        contracts = reader.String(int.MaxValue);
        if (!contracts.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return extensions;
        }

        int end = contracts.IndexOf('\n', StringComparison.Ordinal);
        if (end is < 0 or > FrameLimits.MaxMessageBytes)
        {
            throw new InvalidFrameException($"the line of extensions does not end within {FrameLimits.MaxMessageBytes} characters");
        }

        foreach (string item in contracts[Prefix.Length..end].Split(' '))
        {
            extensions = item.Split('=', 2) switch
            {
                ["protocol", string value] => extensions with { Protocol = Number("protocol", value) },
                ["level", string value] => extensions with { FeatureLevel = Number("level", value) },
                ["token", string value] => extensions with { Token = value },
                ["limits", string value] => extensions with { Limits = NodeLimits.Parse(value) },
                ["awaits", "restore"] => extensions with { AwaitsRestore = true },
                _ => extensions,
            };
        }

        contracts = contracts[(end + 1)..];
        return extensions;
    }

    public void Write(WireWriter writer, string contracts)
    {
        string token = Token is null ? "" : $" token={Token}";
        string limits = Limits is null ? "" : $" limits={Limits}";
        string awaits = AwaitsRestore ? " awaits=restore" : "";
        string line = string.Create(
            CultureInfo.InvariantCulture, $"{Prefix}protocol={Protocol} level={FeatureLevel}{token}{limits}{awaits}\n");
        writer.String(line + contracts);
    }

    private static ushort Number(string name, string value) =>
        ushort.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number) && number > 0
            ? number
            : throw new InvalidFrameException($"the extension '{name}' is not a number from 1 to {ushort.MaxValue}");
}
