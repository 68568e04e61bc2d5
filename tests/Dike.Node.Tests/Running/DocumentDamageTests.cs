namespace Dike.Node.Tests.Running;

/// <summary>One of three nodes finds one of its documents damaged, in every way. Never does a caller get a wrong answer, and the cluster takes commands all the time.</summary>
public sealed class DocumentDamageTests
{
    /// <summary>
    /// Who cannot say who it was is refused; so is what looks like the file of a newer release. That there is a journal the journal says again. Every other loss is made good by the others.
    /// </summary>
    [SampledTheory(IsSlow = true)]
    [InlineData("identity.dike", 0)]
    [InlineData("membership.dike", 0)]
    [InlineData("store.dike", 0)]
    [InlineData("roster.dike", 6)]
    [InlineData("peer-boots.dike", 6)]
    [InlineData("journal.dike", 6)]
    public Task Start_AnyDamageOfOneDocument_EndsInRepairOrRefusal(string file, int leastRepairs) => DamagedCluster.TryAllAsync(file, leastRepairs);
}
