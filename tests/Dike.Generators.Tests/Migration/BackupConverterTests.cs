using Dike.Backup;
using Dike.Generators.Tests.Consumers;
using Dike.Node;
using Dike.Node.Replicated;
using Dike.Node.Shards.Backup;
using Dike.Wire;

namespace Dike.Generators.Tests.Migration;

public sealed class BackupConverterTests
{
    [Fact]
    public void BackupDuringADeploy_ConvertsOnlyThePartitionOfTheOldBuild()
    {
        MachineProbe old = Builds.Build("int s; void Fill() => s = 2;");
        MachineProbe next = Builds.Build("""[RenamedFrom("s")] int ms; [Migrate("ms")] static int F(int s) => s * 1000; void Fill() => ms = 2000;""");
        var manifest = new BackupManifest(
            1,
            0,
            TimeSpan.Zero,
            [new("old", old.Type.Schema.Text, 1), new("next", next.Type.Schema.Text, 1)],
            [new("M", "M", 1, [new(1, "old", 0, 0, 0, 0, 1, 0, []), new(2, "next", 0, 0, 0, 0, 1, 0, [])])]);
        var converter = new BackupConverter(new StateMachineCollection().Add(next.Type), new Node.Directory.FeatureGate());

        converter.Write(Payloads.Encode(writer => writer.Bytes([0, 0, 0, 0, .. Payloads.Encode(manifest.Write).Span])).Span);
        converter.Write(Payloads.Encode(writer => writer.Bytes([.. ChunkOf(1, old), .. ChunkOf(2, next)])).Span);

        Assert.NotEqual(manifest.Id, RestoreCheck.IdFor(manifest, manifest.Builds[1]));
        Assert.Equal([.. ItemOf(next), .. ItemOf(next)], BackupChunk.AllOf(converter.ReadPage()).SelectMany(chunk => chunk.Bytes.ToArray()));
    }

    private static byte[] ItemOf(MachineProbe build) =>
        [.. Payloads.Encode(new BackupItem(BackupItemKind.State, "key", build.Filled()).WriteHead).Span, .. build.Filled()];

    private static byte[] ChunkOf(int group, MachineProbe build) =>
        Payloads.Encode(writer => BackupChunk.Write(writer, group, endsItem: true, ItemOf(build))).ToArray();
}
