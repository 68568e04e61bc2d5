using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Testing.Checkers;
using Dike.Testing.Simulation;
using Dike.Testing.Swarm;

namespace Dike.Testing.Tests.Simulation;

public sealed class TransactionWorkloadTests
{
    private static readonly FaultPlan Plan = PlanText.Parse(
        "seed=5 nodes=3 replicas=3 groups=3 clients=2 commands=60 snapshot=12 until=16000 transactions=60 "
        + "faults=crash@2000+800:n0,v2;full-partition@4000+2000:v2;crash-all@8000+3500;wiped-disk@13000+500:n1");

    [SlowFact]
    public void Run_UnderFaults_CommitsAndAbortsTransactionsAndReplacesAMember()
    {
        SimulatedWorld? world = null;

        RunResult result = Simulator.RunSpoiled(Plan, made => world = made);

        Assert.Null(result.Failure);
        Assert.InRange(result.Transactions, 10, Plan.Transactions);
        OperationEnd[] ends = [.. world!.Transactions.Calls.Where(call => call.Keys.Length > 1).Select(call => call.End)];
        Assert.Equal(Plan.Transactions, ends.Length);
        Assert.Contains(OperationEnd.Rejected, ends);
        Assert.Contains(OperationEnd.Unknown, ends);
        Assert.True(result.RareBranches.Contains(RareBranch.ReplacedMemberIsGivenUp));
        Assert.Equal(result.TraceHash, Simulator.Run(Plan).TraceHash);
    }

    [SlowTheory]
    [InlineData(true, "took effect 2 times")]
    [InlineData(false, "is not atomic")]
    public void Run_ParticipantsAreAlwaysToldTheSameDecision_Fails(bool isCommitted, string finding)
    {
        RunResult result = Simulator.RunSpoiled(Plan with { Faults = [] }, world => world.Links.SpoilGroupCall = message =>
            SystemCommands.Decode(message.Span) is FinishPart finish ? (finish with { IsCommitted = isCommitted }).Encode() : message);

        Assert.Contains(finding, result.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Draw_TwentySeeds_SomeHaveTransactions() =>
        Assert.InRange(Enumerable.Range(1, 20).Count(seed => SwarmPlans.Draw(seed, PlanLimits.None).Transactions > 0), 1, 19);
}
