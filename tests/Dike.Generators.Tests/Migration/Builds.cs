using System.Reflection;
using Dike.Generators.Tests.Consumers;
using Dike.Migration;
using Dike.Node.Replicated;

namespace Dike.Generators.Tests.Migration;

/// <summary>Compiles builds of a machine M, and migrates between them.</summary>
internal static class Builds
{
    public static string Source(string members, string removed = "") => $$"""

        #pragma warning disable CS0169, CS0414, CS0649
        [StateMachine(Removed = [{{removed}}])]
        public partial class M {{(members.Contains("Export()", StringComparison.Ordinal) ? ": ISnapshotState<M.S>" : "")}} { {{members}} }
        """;

    public static MachineProbe Build(string members, string contracts = "", string beside = "") =>
        MachineProbe.Of(Consumer.Recorded(contracts, beside + Source(members)).Load(), "M");

    public static byte[] Filled(this MachineProbe build)
    {
        object machine = build.Create();
        machine.GetType().GetMethod("Fill", BindingFlags.Instance | BindingFlags.NonPublic)!.Invoke(machine, null);
        return build.Export(machine);
    }

    /// <summary>See <see cref="MigrationCase.Forward"/>.</summary>
    public static void AssertOutcome(string expected, MachineProbe from, MachineProbe to, string? schema = null)
    {
        StateMigration? migration = StateMigration.From(schema ?? StateMigration.SchemaOf(from.Type), to.Type);
        Assert.Equal(expected == MigrationCases.AsIs, migration is null);
        if (expected is MigrationCases.AsIs or MigrationCases.Converts)
        {
            Assert.Equal(to.Filled(), migration?.Convert("key", from.Filled()) ?? from.Filled());
            return;
        }

        Assert.Contains(
            expected, Assert.Throws<MigrationException>(() => migration!.Convert("key", from.Filled())).Message, StringComparison.Ordinal);
    }
}
