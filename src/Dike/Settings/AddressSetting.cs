using System.Globalization;
using System.Net;
using Dike.Transport;

namespace Dike.Settings;

/// <summary>An address from a setting or option: <c>[tcp://]host[:port]</c>. Never resolved here.</summary>
/// <param name="Text">The address as <c>host:port</c>. It keeps its spelling: at bootstrap, nodes of all releases compare seeds as strings.</param>
/// <param name="Canonical">Equal for two spellings of one address.</param>
/// <param name="HasPort">Whether the port was given.</param>
internal sealed record AddressSetting(string Text, HostAndPort Canonical, bool HasPort)
{
    public const int DefaultPort = 7400;

    /// <summary>What to do about a value that <see cref="ParseRemote"/> refuses.</summary>
    public const string Advice = "give host:port with a port of 1 to 65535 (default: 7400), as dike-0.dike:7400, 10.0.0.1 or [::1]:7400";

    private const string Scheme = "tcp://";

    /// <summary>An address to listen on, or null if the value is invalid or ambiguous.</summary>
    public static AddressSetting? Parse(string? value)
    {
        string text = value?.Trim() ?? "";
        if (text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            text = text[Scheme.Length..].TrimEnd('/');
        }

        bool hasPort = text.LastIndexOf(':') > text.LastIndexOf(']');
        if (!hasPort)
        {
            text = string.Create(CultureInfo.InvariantCulture, $"{text}:{DefaultPort}");
        }

        if (!HostAndPort.TryParse(text, out HostAndPort address) || IsAmbiguous(address.Host, hasPort))
        {
            return null;
        }

        string host = IPAddress.TryParse(address.Host, out IPAddress? ip)
            ? (ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip).ToString()
            : address.Host.TrimEnd('.').ToUpperInvariant();
        return new AddressSetting(text, address with { Host = host }, hasPort);
    }

    /// <summary>An address to connect to, or null if the value is invalid or ambiguous.</summary>
    public static AddressSetting? ParseRemote(string? value) => Parse(value) is { Canonical.Port: > 0 } address ? address : null;

    /// <summary>Describes each item of a list that is not an address to connect to, in words that follow "NAME is".</summary>
    public static IEnumerable<string> InvalidItems(string? list) => SettingText.SplitList(list)
        .Where(item => ParseRemote(item) is null)
        .Distinct(StringComparer.Ordinal)
        .Select(item => item == list
            ? $"'{item}'"
            : $"{SettingText.Quote(list)}, where {(item is "" ? "an item is empty" : $"'{item}' is invalid")}");

    /// <summary>The addresses of a list, without its <see cref="InvalidItems"/>.</summary>
    public static IEnumerable<AddressSetting> ValidItems(string? list) => SettingText.SplitList(list).Select(ParseRemote).OfType<AddressSetting>();

    private static bool IsAmbiguous(string host, bool hasPort)
    {
        string[] labels = host.Split('.');
        if (!labels[^1].All(char.IsAsciiDigit) || labels[^1] is "")
        {
            return false;
        }

        // The system reads 10.0.0.010 as 10.0.0.8, and a port alone, "7400", as 0.0.28.232.
        bool isIp = IPAddress.TryParse(host, out _);
        bool isOctal = isIp && labels.Any(label => label.StartsWith('0') && label.All(char.IsAsciiDigit) && label.TrimStart('0').Length > 1);
        return isOctal || !(hasPort || (isIp && labels.Length == 4));
    }
}
