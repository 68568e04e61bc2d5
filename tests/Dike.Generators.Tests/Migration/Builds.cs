using System.Reflection;
using System.Text.RegularExpressions;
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

    public static byte[] Filled(this MachineProbe build, string method = "Fill")
    {
        object machine = build.Create();
        machine.GetType().GetMethod(method, BindingFlags.Instance | BindingFlags.NonPublic)!.Invoke(machine, null);
        return build.Export(machine);
    }

    /// <summary>The schema as release 0.3 stored it.</summary>
    public static string Released(this MachineProbe build) =>
        Regex.Replace(build.Type.Schema.Text, "^# M (format|body|retypes|internal|defaults) .*\n", "", RegexOptions.Multiline);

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

        string refusal = Assert.Throws<MigrationException>(() => migration!.Convert("key", from.Filled())).Message;
        Assert.True(refusal.Contains(expected, StringComparison.Ordinal), refusal);
    }
}
