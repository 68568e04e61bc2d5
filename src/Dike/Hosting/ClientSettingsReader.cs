using Dike.Security;
using Dike.Settings;
using Microsoft.Extensions.Configuration;

namespace Dike.Hosting;

/// <summary>Reads a client's section, and then its connection string, which takes the same settings.</summary>
internal sealed class ClientSettingsReader(DikeClientOptions options) : SectionReader
{
    private static readonly string[] SecretNames = ["Secret=", "Token=", "Password="];

    private readonly List<string> _problems = [];

    /// <param name="clusterSecret">The nodes' setting, which the two others override. Null for a named client.</param>
    /// <param name="section">The client's section.</param>
    /// <param name="connectionString">Its connection string.</param>
    /// <exception cref="DikeConfigurationException">Lists every setting that could not be read.</exception>
    public void Read(IConfigurationSection? clusterSecret, IConfigurationSection section, IConfigurationSection connectionString)
    {
        if (clusterSecret.Exists())
        {
            Secret(value => options.Secret = value)(clusterSecret);
        }

        ReadClient(section);
        if (!string.IsNullOrWhiteSpace(connectionString.Value))
        {
            ReadConnectionString(connectionString, connectionString.Value);
        }

        if (_problems.Count > 0)
        {
            throw new DikeConfigurationException(string.Join(Environment.NewLine, _problems), CommandId.None);
        }
    }

    protected override void Refuse(IConfigurationSection setting, string reason) => _problems.Add($"{setting.Path} {reason}.");

    private void ReadConnectionString(IConfigurationSection setting, string text)
    {
        string[] parts = text.Contains('=', StringComparison.Ordinal)
            ? text.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            : [text];
        using var settings = new ConfigurationManager();
        foreach ((int index, string part) in parts.Index())
        {
            string[] pair = part.Split('=', 2, StringSplitOptions.TrimEntries);
            string path = $"{setting.Path}:{(pair.Length == 2 ? pair[0] : nameof(options.Endpoints))}";
            bool lacksSemicolon = SecretNames.Any(name => pair[^1].Contains(name, StringComparison.OrdinalIgnoreCase));

            // A secret in Base64 ends with '=', and would pass for a name.
            bool lacksName = pair.Length == 1 ? index > 0 : SecretFormat.Resembles(pair[0]);
            if (lacksName || lacksSemicolon || settings[path] is not null)
            {
                // The part is not shown: it may be a piece of a secret.
                Refuse(setting, $"is malformed or repeats a name in part {index + 1}: write it as Endpoints=a:7400,b:7400;Timeout=5s");
                return;
            }

            settings[path] = pair[^1];
        }

        ReadClient(settings.GetSection(setting.Path));
    }

    private void ReadClient(IConfigurationSection section) => ReadSettings(section, new()
    {
        ["Endpoints"] = endpoints => ReadList(endpoints, options.Endpoints),
        ["ClusterName"] = Text(value => options.ClusterName = value),
        ["Timeout"] = Time(value => options.Timeout = value),
        ["MaxInFlight"] = Number(value => options.MaxInFlight = value),
        ["MaxQueuedBytes"] = Size(value => options.MaxQueuedBytes = value),
        ["MaxWatches"] = Number(value => options.MaxWatches = value),
        ["MaxFrameBytes"] = Size(value => options.MaxFrameBytes = value),
        ["Secret"] = Secret(value => options.Secret = value),
        ["Token"] = Text(value => options.Token = value),
        ["Tls"] = tls => ReadSettings(tls, TlsSettings(options.Tls)),
    });
}
