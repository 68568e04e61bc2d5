using System.Globalization;
using Dike.Settings;
using Microsoft.Extensions.Configuration;

namespace Dike.Node.Hosting;

/// <summary>
/// Reads the section <c>Dike</c> into options. Written out instead of bound, so that a misspelt or unreadable setting is refused with its path, its value
/// and the names that exist, and so that no reflection is needed.
/// </summary>
internal sealed class ConfigurationReader(DikeNodeOptions options)
{
    private static readonly string[] SecretMarks = ["Dike:Access", "Dike:Tls:Certificate", "Secret\"", "Secret=", "Password"];

    private delegate bool Parser<T>(string text, out T value);

    /// <summary>Reads every setting it can. <see cref="OptionsCheck.Validate"/> reports the others.</summary>
    public static void Read(IConfigurationSection section, DikeNodeOptions options) => new ConfigurationReader(options).ReadRoot(section);

    private void ReadRoot(IConfigurationSection section)
    {
        // An unrelated environment variable DIKE, such as the path of the tool, also arrives as this section's value.
        if (section.Value.AsSpan().ContainsAny('{', '='))
        {
            RefuseValue(section, "Node:Name");
        }

        ReadChildren(section, new()
        {
            ["Node"] = node => ReadNode(node, options.Node),
            ["Cluster"] = cluster => ReadCluster(cluster, options.Cluster),
            ["Client"] = client => ReadClient(client, options.Client),
            ["Limits"] = limits => ReadLimits(limits, options.Limits),
            ["Tls"] = tls => ReadTls(tls, options.Tls),
            ["Access"] = access => ReadSettings(access, new() { ["Tokens"] = ReadTokens }),
            ["StateMachines"] = machines => ReadMachines(machines, options.StateMachines),
            ["BufferedInterval"] = Time(value => options.BufferedInterval = value),
            ["CollectionPause"] = Time(value => options.CollectionPause = value),
            ["DiskProbeInterval"] = Time(value => options.DiskProbeInterval = value),
            ["ElectionTimeout"] = Time(value => options.ElectionTimeout = value),
            ["HeartbeatInterval"] = Time(value => options.HeartbeatInterval = value),
            ["Lease"] = Time(value => options.Lease = value),
            ["LeaseDriftPercent"] = Number(value => options.LeaseDriftPercent = value),
            ["Rehearse"] = Switch(value => options.Rehearse = value),
        });
    }

    private void ReadNode(IConfigurationSection section, NodeOptions node) => ReadSettings(section, new()
    {
        ["Name"] = Text(value => node.Name = value),
        ["Listen"] = Text(value => node.Listen = value),
        ["Advertise"] = Text(value => node.Advertise = value),
        ["DataDirectory"] = Text(value => node.DataDirectory = value),
        ["Zone"] = Text(value => node.Zone = value),
    });

    private void ReadCluster(IConfigurationSection section, ClusterOptions cluster) => ReadSettings(section, new()
    {
        ["Name"] = Text(value => cluster.Name = value),
        ["MaxFeatureLevel"] = Number(value => cluster.MaxFeatureLevel = value),
        ["Seeds"] = seeds => ReadSeeds(seeds, cluster.Seeds),
        ["MaxMoves"] = Number(value => cluster.MaxMoves = value),
        ["MoveBytesPerSecond"] = Size(value => cluster.MoveBytesPerSecond = value),
        ["ReplaceAfter"] = Time(value => cluster.ReplaceAfter = value),
    });

    private void ReadClient(IConfigurationSection section, NodeClientOptions client) => ReadSettings(section, new()
    {
        ["Timeout"] = Time(value => client.Timeout = value),
        ["MaxInFlight"] = Number(value => client.MaxInFlight = value),
    });

    private void ReadLimits(IConfigurationSection section, LimitOptions limits) => ReadSettings(section, new()
    {
        ["MaxInFlight"] = Number(value => limits.MaxInFlight = value),
        ["MaxNodeInFlightBytes"] = Size(value => limits.MaxNodeInFlightBytes = value),
        ["MaxConnectionInFlightBytes"] = Size(value => limits.MaxConnectionInFlightBytes = value),
        ["MaxFrameBytes"] = Size(value => limits.MaxFrameBytes = value),
        ["MaxCommandBytes"] = Size(value => limits.MaxCommandBytes = value),
        ["MaxTimers"] = Number(value => limits.MaxTimers = value),
        ["MaxConnections"] = Number(value => limits.MaxConnections = value),
        ["MaxPendingHandshakes"] = Number(value => limits.MaxPendingHandshakes = value),
        ["HandshakeTimeout"] = Time(value => limits.HandshakeTimeout = value),
    });

    private void ReadTls(IConfigurationSection section, NodeTlsOptions tls) => ReadSettings(section, new()
    {
        ["TrustedCa"] = Text(value => tls.TrustedCa = value),
        ["Certificate"] = certificate => ReadSettings(certificate, new()
        {
            ["Path"] = Text(value => tls.Certificate.Path = value),
            ["KeyPath"] = Text(value => tls.Certificate.KeyPath = value),
            ["Password"] = Text(value => tls.Certificate.Password = value),
        }),
        ["Mode"] = Choice<TlsMode>(value => tls.Mode = value),
        ["RequireClientCertificate"] = Switch(value => tls.RequireClientCertificate = value),
    });

    private void ReadTokens(IConfigurationSection section)
    {
        RefuseValue(section, "NAME:Secret");
        foreach (IConfigurationSection child in section.GetChildren())
        {
            TokenOptions token = options.Access.Tokens[child.Key] = new TokenOptions();
            ReadSettings(child, new()
            {
                ["Secret"] = Text(value => token.Secret = value),
                ["Role"] = Choice<DikeRole>(value => token.Role = value),
            });
        }
    }

    private void ReadMachines(IConfigurationSection section, StateMachineCollection machines)
    {
        RefuseValue(section, "NAME:Partitions");
        foreach (IConfigurationSection child in section.GetChildren())
        {
            StateMachineOptions machine = machines.OptionsOf(child.Key);
            ReadSettings(child, new()
            {
                ["Durability"] = Choice<Durability>(value => machine.Durability = value),
                ["AcceptedContract"] = Text(value => machine.AcceptedContract = value),
                ["Partitions"] = Number(value => machine.Partitions = value),
                ["Replicas"] = Number(value => machine.Replicas = value),
            });
        }
    }

    private void ReadSeeds(IConfigurationSection section, IList<string> seeds)
    {
        seeds.Clear();
        foreach (IConfigurationSection child in section.GetChildren())
        {
            Text(seeds.Add)(child);
        }

        // An empty JSON array arrives as an empty value.
        if (string.IsNullOrEmpty(section.Value))
        {
            return;
        }

        if (seeds.Count == 0)
        {
            seeds.Add(section.Value);
        }
        else if (!seeds.SelectMany(SettingText.SplitList).ToHashSet().SetEquals(SettingText.SplitList(section.Value)))
        {
            // The two come from different sources, and a section does not tell which source overrides the other.
            string list = SettingText.Quote(string.Join(", ", seeds));
            Refuse(section, $"is {SettingText.Quote(section.Value)} and also the list {list}: remove one, or use the same form in all sources");
        }
    }

    private void ReadSettings(IConfigurationSection section, Dictionary<string, Action<IConfigurationSection>> settings)
    {
        RefuseValue(section, settings.Keys.First());
        ReadChildren(section, settings);
    }

    private void ReadChildren(IConfigurationSection section, Dictionary<string, Action<IConfigurationSection>> settings)
    {
        foreach (IConfigurationSection child in section.GetChildren())
        {
            if (settings.Keys.FirstOrDefault(name => name.Equals(child.Key, StringComparison.OrdinalIgnoreCase)) is { } known)
            {
                settings[known](child);
            }
            else
            {
                string names = string.Join(", ", settings.Keys);
                Refuse(child, $"is no setting of this release. Settings of {section.Path}: {names}. Correct the name or remove it");
            }
        }
    }

    private Action<IConfigurationSection> Text(Action<string> set) => Value(set, "a string", (text, out value) =>
    {
        value = text;
        return true;
    });

    private Action<IConfigurationSection> Number(Action<int> set) => Value(set, "a whole number without separators", (text, out value) =>
        int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out value));

    private Action<IConfigurationSection> Size(Action<int> set) => Value(set, "a size up to 1 GiB, as 65536, 16MB or 1.5 MiB", (text, out value) =>
    {
        bool isValid = SettingText.TryParseSize(text, out long bytes) && bytes <= int.MaxValue;
        value = isValid ? (int)bytes : 0;
        return isValid;
    });

    private Action<IConfigurationSection> Switch(Action<bool> set) => Value(set, "true or false", bool.TryParse);

    private Action<IConfigurationSection> Time(Action<TimeSpan> set) =>
        Value(set, "a duration with one unit (ms, s, min, h), as 500ms or 1.5s, or hours:minutes:seconds", SettingText.TryParseDuration);

    // Enum.TryParse combines a list as flags: "Synced,Memory" would be Memory.
    private Action<IConfigurationSection> Choice<T>(Action<T> set)
        where T : struct, Enum =>
        Value(set, $"one of {string.Join(", ", Enum.GetNames<T>())}", (text, out value) =>
            Enum.TryParse(text, ignoreCase: true, out value) && Enum.IsDefined(value) && !text.Contains(',', StringComparison.Ordinal));

    private Action<IConfigurationSection> Value<T>(Action<T> set, string expected, Parser<T> parse)
        where T : notnull => setting =>
    {
        string[] children = [.. setting.GetChildren().Select(child => child.Path)];
        if (children.Length > 0)
        {
            Refuse(setting, $"takes one value, but has settings below it ({string.Join(", ", children)}): remove them and give {expected}");
        }
        else if (setting.Value is not { } text)
        {
            Refuse(setting, $"has no value: give {expected}");
        }
        else if (parse(text, out T value))
        {
            options.TypedValues[setting.Path] = (text, value);
            set(value);
        }
        else
        {
            Refuse(setting, $"is {Shown(setting)}: give {expected}");
        }
    };

    // A secret may have been put one level too high, or inside JSON that was given as one value.
    private static string Shown(IConfigurationSection setting) =>
        SecretMarks.Any(mark => $"{setting.Path} {setting.Value}".Contains(mark, StringComparison.OrdinalIgnoreCase))
            ? "set to a value that may be secret"
            : SettingText.Quote(setting.Value);

    private void RefuseValue(IConfigurationSection section, string example)
    {
        if (!string.IsNullOrWhiteSpace(section.Value))
        {
            Refuse(section, $"is {Shown(section)}, but a section takes no value: name a setting, as {section.Path}:{example}");
        }
    }

    private void Refuse(IConfigurationSection setting, string reason) => options.ReadProblems.Add(new SettingProblem(setting.Path, reason));
}
