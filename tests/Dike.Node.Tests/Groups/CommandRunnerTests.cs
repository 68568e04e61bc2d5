using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

[StateMachine]
internal sealed partial class Rows
{
    private readonly List<List<long>> _rows = [[]];

    [Command]
    public void Repeat(long row) => _rows.Add(_rows[(int)row]);
}

public sealed class CommandRunnerTests
{
    /// <summary>A transaction keeps the export of its copy, in which the two places would be parted without a word.</summary>
    [Fact]
    public void RunStep_OfAPart_CommandLeavesAListInTwoPlaces_Fails()
    {
        var type = new MachineType<Rows>();
        var applier = new AppliedLog(new GroupDescription(new GroupId(1), "rows", 0, [], new ReplicaId(1)), type, default).Own;
        var runner = new CommandRunner(applier, notes: null);
        var kept = new KeptMachine(new Rows());
        var entry = LogEntry.Command(new Caller(1, 1).Command(type.Contract.Methods[0].Tag, 0), default);

        CommandOutcome outcome = runner.RunStep(ref kept, entry, null, default(ApplyContext) with { Slot = Slot.First }, RunKind.Part, log: null);

        Assert.Equal((CallStatus.Failed, typeof(InvalidOperationException).FullName), (outcome.Result.Status, outcome.Result.Code));
    }
}
