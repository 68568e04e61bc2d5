using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>The methods of one machine that a backup has calls of. Nodes check them, because contracts list an effect as a command.</summary>
internal sealed record PendingMethods(string Machine, ImmutableArray<string> Commands, ImmutableArray<string> Effects)
{
    public IEnumerable<string> All => Commands.Union(Effects);

    public static PendingMethods Of(string machine, IReadOnlyList<PartitionSummary> partitions) => new(
        machine,
        [.. partitions.SelectMany(one => one.TimerCommands.Concat(one.Outbox?.CommandNames ?? [])).Distinct()],
        [.. partitions.SelectMany(one => one.Outbox?.EffectNames ?? []).Distinct()]);

    /// <summary>The payload of <see cref="BackupAction.Describe"/> before a restore.</summary>
    public static ReadOnlyMemory<byte> EncodeAll(BackupManifest manifest) => Payloads.Encode(writer => writer.List<PendingMethods>(
        [.. manifest.Rings.GroupBy(ring => ring.Machine, (machine, rings) => Of(machine, [.. rings.SelectMany(ring => ring.Partitions)]))],
        methods =>
        {
            writer.String(methods.Machine);
            writer.List(methods.Commands, writer.String);
            writer.List(methods.Effects, writer.String);
        }));

    public static ImmutableArray<PendingMethods> ReadAll(ref WireReader reader) =>
        reader.List(static (ref item) => new PendingMethods(item.String(FrameLimits.MaxNameBytes), item.Strings(), item.Strings()));

    /// <summary>Names a command that has become an effect, or the reverse. Null if there is none.</summary>
    public string? FindConflict(MachineContract? contract) => contract?.Methods
        .Where(method => (method.IsEffect ? Commands : Effects).Contains(method.Name))
        .Select(method => $"The backup has pending calls of {Machine}.{method.Name} as {(method.IsEffect ? "a command" : "an effect")}, "
            + "which it is not in this build. Restore with the build that was backed up.")
        .FirstOrDefault();
}
