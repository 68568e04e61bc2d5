using Dike.Settings;
using Microsoft.Extensions.Configuration;

namespace Dike.Node.Hosting;

/// <summary>
/// Reads the section <c>Dike</c> into options. Written out instead of bound, so that a misspelt or unreadable setting is refused with its path, its value
/// and the names that exist, and so that no reflection is needed.
/// </summary>
internal sealed class ConfigurationReader(DikeNodeOptions options) : SectionReader
{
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
            ["Insecure"] = Switch(value => options.Insecure = value),
            ["Access"] = access => ReadSettings(access, new()
            {
                ["Tokens"] = ReadTokens,
                ["ShowData"] = Switch(value => options.Access.ShowData = value),
            }),
            ["StateMachines"] = machines => ReadMachines(machines, options.StateMachines),
            ["BufferedInterval"] = Time(value => options.BufferedInterval = value),
            ["CollectionPause"] = Time(value => options.CollectionPause = value),
            ["DiskProbeInterval"] = Time(value => options.DiskProbeInterval = value),
            ["ElectionTimeout"] = Time(value => options.ElectionTimeout = value),
            ["HeartbeatInterval"] = Time(value => options.HeartbeatInterval = value),
            ["Lease"] = Time(value => options.Lease = value),
            ["LeaseDriftPercent"] = Number(value => options.LeaseDriftPercent = value),
            ["MaxStopDelay"] = Time(value => options.MaxStopDelay = value),
            ["Rehearse"] = Switch(value => options.Rehearse = value),
            ["Clients"] = static _ => { }, // AddDikeClient reads it.
            ["Shards"] = Number(value => options.Shards = value),
            ["Backups"] = backups => ReadBackups(backups, options.Backups),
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
        ["Secret"] = Secret(value => cluster.Secret = value),
        ["MaxFeatureLevel"] = Number(value => cluster.MaxFeatureLevel = value),
        ["Seeds"] = seeds =>
        {
            ReadList(seeds, cluster.Seeds);
            cluster.HasEmptySeedsSetting = seeds.Value is "";
        },
        ["MaxMoves"] = Number(value => cluster.MaxMoves = value),
        ["MoveBytesPerSecond"] = Size(value => cluster.MoveBytesPerSecond = value),
        ["ReplaceAfter"] = Time(value => cluster.ReplaceAfter = value),
        ["WaitForRestore"] = Switch(value => cluster.WaitForRestore = value),
    });

    private void ReadClient(IConfigurationSection section, NodeClientOptions client) => ReadSettings(section, new()
    {
        ["Timeout"] = Time(value => client.Timeout = value),
        ["MaxInFlight"] = Number(value => client.MaxInFlight = value),
        ["MaxQueuedBytes"] = Size(value => client.MaxQueuedBytes = value),
        ["MaxWatches"] = Number(value => client.MaxWatches = value),
    });

    private void ReadLimits(IConfigurationSection section, LimitOptions limits) => ReadSettings(section, new()
    {
        ["MaxInFlight"] = Number(value => limits.MaxInFlight = value),
        ["MaxWatches"] = Number(value => limits.MaxWatches = value),
        ["MaxNodeInFlightBytes"] = Size(value => limits.MaxNodeInFlightBytes = value),
        ["MaxConnectionInFlightBytes"] = Size(value => limits.MaxConnectionInFlightBytes = value),
        ["MaxFrameBytes"] = Size(value => limits.MaxFrameBytes = value),
        ["MaxCommandBytes"] = Size(value => limits.MaxCommandBytes = value),
        ["MaxTimers"] = Number(value => limits.MaxTimers = value),
        ["MaxHandlerTime"] = Time(value => limits.MaxHandlerTime = value),
        ["IdempotencyRetention"] = Time(value => limits.IdempotencyRetention = value),
        ["MaxIdempotencyBytes"] = Size(value => limits.MaxIdempotencyBytes = value),
        ["MaxOutboxBytes"] = Size(value => limits.MaxOutboxBytes = value),
        ["MaxMemoryPercent"] = Number(value => limits.MaxMemoryPercent = value),
        ["MaxConnections"] = Number(value => limits.MaxConnections = value),
        ["MaxPendingHandshakes"] = Number(value => limits.MaxPendingHandshakes = value),
        ["HandshakeTimeout"] = Time(value => limits.HandshakeTimeout = value),
    });

    private void ReadBackups(IConfigurationSection section, DikeBackupPlan plan) => ReadSettings(section, new()
    {
        ["Location"] = Text(value => plan.Location = value),
        ["Every"] = Time(value => plan.Every = value),
        ["KeepFor"] = Time(value => plan.KeepFor = value),
        ["KeepVersions"] = Switch(value => plan.KeepVersions = value),
        ["MaxNodeMemoryBytes"] = LargeSize(value => plan.MaxNodeMemoryBytes = value),
    });

    private void ReadTls(IConfigurationSection section, NodeTlsOptions tls) => ReadSettings(section, new(TlsSettings(tls))
    {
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
                ["AcceptReplay"] = Text(value => machine.AcceptReplay = value),
                ["AcceptUpgrade"] = Text(value => machine.AcceptUpgrade = value),
                ["AcceptedContract"] = Text(value => machine.AcceptedContract = value),
                ["DropMembers"] = Text(value => machine.DropMembers = value),
                ["EventRetention"] = Time(value => machine.EventRetention = value),
                ["LoggedBy"] = Text(value => machine.LoggedBy = value),
                ["MaxEventBytes"] = LargeSize(value => machine.MaxEventBytes = value),
                ["MaxResidentBytes"] = LargeSize(value => machine.MaxResidentBytes = value),
                ["MaxResidentKeys"] = Number(value => machine.MaxResidentKeys = value),
                ["Partitions"] = Number(value => machine.Partitions = value),
                ["Replicas"] = Number(value => machine.Replicas = value),
                ["Settings"] = settings => machine.Settings = settings,
                ["SharesLog"] = Switch(value => machine.SharesLog = value),
            });
        }
    }

    protected override void NoteValue(IConfigurationSection setting, string text, object value) => options.TypedValues[setting.Path] = (text, value);

    protected override void Refuse(IConfigurationSection setting, string reason) =>
        options.ReadProblems.Add(new SettingProblem(setting.Path, reason));
}
