namespace Dike.Paxos.Tests;

/// <summary>Counts the rounds of a loop that waits for the core: where that never gets there, the test fails instead of running for ever.</summary>
internal struct Patience
{
    private const int MostRounds = 5_000;
    private int _rounds;

    public void Spend() => Assert.True(++_rounds <= MostRounds, "What the loop waits for does not come.");
}
