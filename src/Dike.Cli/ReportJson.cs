using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Dike.Cli.Contracts;
using Dike.Cli.Scaling;
using Dike.Cli.Slots;
using Dike.Cli.Status;
using Dike.Node.Recovery;
using Dike.Storage.Files;

namespace Dike.Cli;

/// <summary>The generated writer of the JSON reports: no reflection, numbers without culture.</summary>
[JsonSerializable(typeof(DirectorySurvey))]
[JsonSerializable(typeof(SlotDocument))]
[JsonSerializable(typeof(StatusDocument))]
[JsonSerializable(typeof(BackupInfo))]
[JsonSerializable(typeof(Backup.ListedBackup[]))]
[JsonSerializable(typeof(TransactionReport))]
[JsonSerializable(typeof(OutboxReport))]
[JsonSerializable(typeof(OutboxChange))]
[JsonSerializable(typeof(DikeConsumerReport))]
[JsonSerializable(typeof(DikeConsumerChange))]
[JsonSerializable(typeof(RecoveryReport))]
[JsonSerializable(typeof(ContractDocument[]))]
[JsonSerializable(typeof(ChangeDocument[]))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(ClusterNode[]))]
[JsonSerializable(typeof(RoutingTable))]
[JsonSerializable(typeof(PartitionCheck[]))]
[JsonSerializable(typeof(PartitionRecovery))]
[JsonSerializable(typeof(OrderDocument))]
[JsonSerializable(typeof(SplitDocument))]
[JsonSerializable(typeof(RingDocument[]))]
[JsonSerializable(typeof(SnapshotDocument))]
internal sealed partial class ReportJson : JsonSerializerContext
{
    /// <summary>The writer to use. The document is no part of a web page, so it does not escape plus signs and quotes.</summary>
    public static ReportJson Readable { get; } = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Converters =
        {
            new JsonStringEnumConverter<GroupRole>(), new JsonStringEnumConverter<NodeState>(), new JsonStringEnumConverter<OutboxEntryKind>(),
            new JsonStringEnumConverter<DikeConsumerState>(), new JsonStringEnumConverter<DikeSplitPhase>(),
        },
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
