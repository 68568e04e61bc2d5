namespace Dike.Paxos.Tests.Cluster;

public sealed class MemberScheduleTests(ITestOutputHelper output)
{
    /// <summary>Learners, leavers and voters lose entries, also from before the configuration in which they vote, and get them back as batches or as a snapshot.</summary>
    [Fact]
    public void Run_DisksLoseEntries_AgreesAndHeals()
    {
        int count = Effort.Of(300);
        int lost = 0;
        for (int seed = 0; seed < count; seed++)
        {
            var schedule = new MemberSchedule(seed, isDamaged: true);
            try
            {
                schedule.Run(300 + (seed % 7 * 100));
            }
            catch (Exception exception)
            {
                throw new InvalidOperationException($"Seed {seed} broke a rule: {exception.Message}\n{schedule.Report}", exception);
            }

            lost += schedule.Damage!.Lost;
        }

        output.WriteLine($"{count} schedules, {lost} payloads lost");
        Assert.True(Effort.IsReduced || lost > count / 2, $"only {lost} payloads were lost");
    }

    [SlowTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Run_ManySeeds_AgreesAndHeals(int part)
    {
        int count = Effort.Of(600);
        int firstSeed = part * count;
        long decided = 0;
        long configurations = 0;
        long installed = 0;
        long cut = 0;
        long wiped = 0;
        int retired = 0;
        for (int seed = firstSeed; seed < firstSeed + count; seed++)
        {
            var schedule = new MemberSchedule(seed);
            try
            {
                schedule.Run(300 + (seed % 7 * 100));
            }
            catch (Exception exception)
            {
                throw new InvalidOperationException($"Seed {seed} broke a rule: {exception.Message}\n{schedule.Report}", exception);
            }

            decided += schedule.Decided;
            configurations += schedule.Configuration - 1;
            installed += schedule.Installed;
            cut += schedule.Cut;
            wiped += schedule.Wiped;
            retired += schedule.Retired;
        }

        output.WriteLine($"{count} schedules from seed {firstSeed}: {decided} slots, {configurations} changes, {cut} snapshots taken, {installed} installed, {wiped} wiped, {retired} retired");
        Assert.True(decided > count * 3L, $"only {decided} slots were decided: the schedules show nothing");
        if (!Effort.IsReduced)
        {
            Assert.True(configurations > count, $"only {configurations} changes of members");
            Assert.True(installed > count / 10, $"only {installed} snapshots installed");
            Assert.True(wiped > 0 && retired > count / 10, $"{wiped} wiped, {retired} retired");
        }
    }
}
