using Dike.Backup;
using Dike.Testing.Tests.Erasure;
using Dike.Testing.Tests.Uniqueness;
using Dike.Uniqueness;

namespace Dike.Testing.Tests.Backups;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Its expiry times follow a member whose length varies.</summary>
[StateMachine("Ticket", ExpireAfter = "1h")]
internal sealed partial class ParkingTicket
{
    private string _car = "";
    private int _visits;

    [Command(Creates = true)]
    public void Park(string car) => _car = $"{car} {++_visits}";

    [Query]
    public string Car() => _car;
}

/// <summary>A later build, whose restore converts the states.</summary>
[StateMachine("Ticket", ExpireAfter = "3h")]
internal sealed partial class LongerParkingTicket
{
    private string _car = "";
    private long _visits;

    [Command(Creates = true)]
    public void Park(string car) => _car = $"{car} {++_visits}";

    [Query]
    public string Car() => _car;
}

/// <summary>A later build with a member that may be new, or may have been renamed from the other.</summary>
[StateMachine("Signup", ExpireAfter = "1h")]
internal sealed partial class SignupWithTotal
{
    private int _total;
    private int _visits;

    [Command]
    public int Visit() => ++_visits + _total++;
}

[StateMachine]
internal sealed partial class Pager
{
    private int _beeps;

    [Command]
    public void Page(string other, bool asks, CommandContext context)
    {
        if (asks)
        {
            context.Ask<Pager>(other, nameof(Heard), ring: "far").Beep();
        }
        else
        {
            context.Send<Pager>(other, ring: "far").Beep();
        }
    }

    [Command]
    public int Beep() => ++_beeps;

    [Command(Internal = true)]
    public void Heard(AskResult<int> result) => _beeps = result.Outcome == AskOutcome.Rejected ? -1 : result.Value;

    [Query]
    public int Beeps() => _beeps;
}

public sealed class RestoreForecastTests
{
    private static DikeTestClusterOptions Tickets => One.AddStateMachine<ParkingTicket>(ring => ring.Partitions = 2);

    private static DikeTestClusterOptions Guests => One.AddStateMachine<Guest>(ring => ring.Partitions = 2);

    private static DikeTestClusterOptions Subscribers => One.AddStateMachine<Subscriber>().AddUniqueValues();

    private static DikeTestClusterOptions One => new() { Nodes = 1 };

    [Fact]
    public async Task IdleKeys_AreCountedBeforehand_AndExactlyThoseExpire()
    {
        byte[] file = await BackUpTicketsAsync();
        await using DikeTestCluster target = await StartLaterAsync(Tickets, minutes: 70);
        List<DikeRestoreForecast> told = [];

        BackupInfo dry = await RestoreAsync(target, file, new() { DryRun = true });
        BackupInfo real = await RestoreAsync(target, file, new() { OnForecast = TellAsync, AcceptWarnings = true });
        await target.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(12, dry.Forecast!.ExpiringKeys);
        Assert.Matches("^Ring 'Ticket': 12 of 20 keys will expire.*--restart-idle", Assert.Single(dry.Forecast.Warnings));
        Assert.DoesNotContain(dry.Forecast.Notes, note => note.Contains("overdue timer", StringComparison.Ordinal));
        Assert.Equal<string>([.. dry.Forecast.Warnings, .. dry.Forecast.Notes], [.. told.Single().Warnings, .. told.Single().Notes]);
        Assert.Contains(dry.Forecast.Warnings[0], real.Notices);
        Assert.Equal(8, await target.Client.ParkingTicketPartitions().CountAsync());

        async Task TellAsync(DikeRestoreForecast forecast, CancellationToken token)
        {
            Assert.Equal(0, await target.Client.ParkingTicketPartitions().CountAsync(token));
            told.Add(forecast);
        }
    }

    /// <summary>12 keys expire after 60 minutes, and the other 8 after 90.</summary>
    [Theory]
    [InlineData(40, 10, new long[] { 0 })]
    [InlineData(40, 25, new long[] { 0, 12 })]
    [InlineData(57, 10, new long[] { 12 })]
    [InlineData(57, 30, new long[] { 12, 20 })]
    public async Task IdleKeys_CountShortlyBeforeTheyExpire_AndALateAnswerGetsANewForecast(int minutes, int waited, long[] expected)
    {
        byte[] file = await BackUpTicketsAsync();
        await using DikeTestCluster target = await StartLaterAsync(Tickets, minutes);
        List<long> told = [];

        BackupInfo info = await RestoreAsync(target, file, new() { OnForecast = AnswerAsync, AcceptWarnings = true });

        Assert.Equal(expected, told);
        Assert.Equal(expected[^1], info.Forecast!.ExpiringKeys);

        async Task AnswerAsync(DikeRestoreForecast forecast, CancellationToken token)
        {
            told.Add(forecast.ExpiringKeys);
            if (told.Count == 1)
            {
                await target.AdvanceTimeAsync(TimeSpan.FromMinutes(waited));
            }
        }
    }

    [Fact]
    public async Task IdleKeys_AreJudgedByThePeriodOfTheNewBuild()
    {
        await using DikeTestCluster target = await StartLaterAsync(One.AddStateMachine<LongerParkingTicket>(ring => ring.Partitions = 2), 170);

        BackupInfo info = await RestoreAsync(target, await BackUpTicketsAsync(), new());
        await target.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        Assert.Empty(info.Forecast!.Warnings);
        Assert.Equal(20, await target.Client.LongerParkingTicketPartitions().CountAsync());
    }

    [Fact]
    public async Task Restore_RefusesUntilTheOperatorChooses_AndRestartedKeysLiveAWholePeriod()
    {
        byte[] file = await BackUpTicketsAsync();
        await using DikeTestCluster target = await StartLaterAsync(Tickets, minutes: 600);

        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => RestoreAsync(target, file, new()));
        BackupInfo info = await RestoreAsync(target, file, new() { RestartIdleTimes = true });

        Assert.Matches("20 of 20 keys will expire.*--yes.*Nothing was restored", refusal.Message);
        Assert.Contains(info.Forecast!.Notes, note => note.Contains("keeps 20 keys from expiring", StringComparison.Ordinal));
        await target.AdvanceTimeAsync(TimeSpan.FromMinutes(59));
        Assert.Equal((0, 20), (info.Forecast.ExpiringKeys, await target.Client.ParkingTicketPartitions().CountAsync()));
        Assert.Equal("car 7 2", await target.Client.ParkingTicket("7").CarAsync());
        await target.AdvanceTimeAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(0, await target.Client.ParkingTicketPartitions().CountAsync());
    }

    [Fact]
    public async Task Edits_WorkWithAMigrationAndMorePartitions_AndAnInterruptedRunNeedsTheSame()
    {
        byte[] file = await BackUpTicketsAsync();
        await using DikeTestCluster target =
            await StartLaterAsync(new DikeTestClusterOptions().AddStateMachine<LongerParkingTicket>(ring => ring.Partitions = 6), minutes: 600);
        RestoreOptions interrupted = Edits();
        interrupted.Progress = new FailingLoad();

        await Assert.ThrowsAsync<IOException>(() => RestoreAsync(target, file, interrupted));
        var other = await Assert.ThrowsAsync<DikeConfigurationException>(() => RestoreAsync(target, file, new() { Partitions = { ["Ticket"] = 6 } }));
        BackupInfo info = await RestoreAsync(target, file, Edits());
        await target.AdvanceTimeAsync(TimeSpan.FromMinutes(170));

        Assert.Matches("this backup and other options.*the same erasures", other.Message);
        Assert.DoesNotMatch("[0-9a-f]{16}", other.Message);
        Assert.Equal(new BackupRing("Ticket", "Ticket", 6, 3, 18, 18), Assert.Single(info.Forecast!.Rings));
        Assert.Contains(info.Forecast.Notes, note => note.Contains("applies 3 erasures, which leaves out 2 keys", StringComparison.Ordinal));
        Assert.Equal(18, await target.Client.LongerParkingTicketPartitions().CountAsync());
        Assert.Equal("car 15 1", await target.Client.LongerParkingTicket("15").CarAsync());
        await target.VerifyReplicasAsync();

        static RestoreOptions Edits() =>
            new() { RestartIdleTimes = true, Partitions = { ["Ticket"] = 6 }, ErasedKeys = { ["Ticket"] = ["3", "14", "unknown"] } };
    }

    [Fact]
    public async Task ErasedKeys_LeaveNothingInTheNewCluster_AndOtherKeysKeepTheirWork()
    {
        byte[] file = await BackUpGuestsAsync();
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(Guests);

        BackupInfo info = await RestoreAsync(target, file, new() { ErasedKeys = { ["Guest"] = ["ann"] }, AcceptWarnings = true });

        Assert.Equal(["bob"], await target.Client.GuestPartitions().KeysAsync().ToListAsync());
        Assert.Equal(["bob"], (await target.Client.Admin.GetOutboxAsync()).Entries.Select(entry => entry.Key));
        Assert.DoesNotContain(info.Forecast!.Notes, note => note.Contains("cannot know", StringComparison.Ordinal));
        Assert.Matches("deletes 1 dead letter that erased keys had rejected, from key 'bob' of ring 'Guest'", Assert.Single(info.Forecast.Warnings));
        Assert.NotEqual(-1, file.AsSpan().IndexOf("secret"u8));
        Assert.Equal(-1, (await BackUpAsync(target)).AsSpan().IndexOf("secret"u8));
    }

    [Fact]
    public async Task ListedKeys_WithoutAMatch_AreNamed_AndSpacesOrQuotesAreAWarning()
    {
        byte[] file = await BackUpTicketsAsync();
        await using DikeTestCluster target = await StartLaterAsync(Tickets, minutes: 31);
        string[] keys = ["0", "1 ", "\"2\"", " '3' ", "0 ", "300"];

        BackupInfo empty = await RestoreAsync(target, file, new() { DryRun = true, ErasedKeys = { ["Ticket"] = [] } });
        BackupInfo dry = await RestoreAsync(target, file, new() { DryRun = true, ErasedKeys = { ["Ticket"] = keys } });
        await Assert.ThrowsAsync<DikeConfigurationException>(() => RestoreAsync(target, file, new() { ErasedKeys = { ["Ticket"] = keys } }));
        await RestoreAsync(target, file, new() { AcceptWarnings = true, ErasedKeys = { ["Ticket"] = keys } });

        Assert.Contains(empty.Forecast!.Notes, note => note.Contains("list of erased keys is empty", StringComparison.Ordinal));
        Assert.Equal((false, true), (empty.Forecast.IsRefused, dry.Forecast!.IsRefused));
        Assert.Matches("3 erased keys will return.*: '1 ', '\"2\"', ' '3' '\\. ", Assert.Single(dry.Forecast.Warnings));
        Assert.Matches("no match for 5 listed keys: '1 ', .*'0 ', '300'", string.Join('\n', dry.Forecast.Notes));
        Assert.Equal(19, await target.Client.ParkingTicketPartitions().CountAsync());
    }

    [Theory]
    [InlineData(2)]
    [InlineData(6)]
    public async Task NewerBackup_GivesItsErasures_ButNotKeysThatWereErasedEarlierOrCreatedAgain(int partitions)
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Guests),
            target = await StartLaterAsync(One.AddStateMachine<Guest>(ring => ring.Partitions = partitions), minutes: 5);
        await source.Client.Admin.PauseEffectsAsync();
        await Task.WhenAll("ann bob cy dan".Split(' ').Select(key => source.Client.Guest(key).SayAsync(key)));
        await source.Client.Guest("dan").DepartAsync();
        byte[] older = await BackUpAsync(source);
        await source.AdvanceTimeAsync(TimeSpan.FromMinutes(1));
        await Task.WhenAll(source.Client.Guest("ann").EraseAsync(), source.Client.Guest("cy").EraseAsync());
        await source.Client.Guest("cy").SayAsync("again");
        await source.Client.Admin.ResumeEffectsAsync();
        await source.Client.Admin.PurgeAsync();
        byte[] newer = await BackUpAsync(source);

        var swapped = await Assert.ThrowsAsync<DikeConfigurationException>(() => RestoreAsync(target, newer, With(older)));
        var cutOff = await Assert.ThrowsAsync<InvalidDataException>(() => RestoreAsync(target, older, With(newer[..^1])));
        BackupInfo info = await RestoreAsync(target, older, With(newer));

        Assert.Matches("is not newer.*newer backup.*cannot be read", swapped.Message + cutOff.Message);
        Assert.Matches("(?s)applies 1 erasure, which leaves out 1 key.*dike purge.*created again", string.Join('\n', info.Forecast!.Notes));
        Assert.Equal(["bob", "cy"], await target.Client.GuestPartitions().KeysAsync().Order(StringComparer.Ordinal).ToListAsync());
        Assert.Equal("dan", Assert.Single((await target.Client.Admin.GetOutboxAsync()).Entries).Key);
        await target.Client.Admin.ResumeEffectsAsync();
        await target.Client.Admin.PurgeAsync();
        await target.Client.Guest("bob").TellAsync("ann", "");
        await target.RunUntilIdleAsync();
        Assert.Equal(2, await target.Client.GuestPartitions().CountAsync());

        RestoreOptions With(byte[] erasures) => new() { NewerBackup = new MemoryStream(erasures), Partitions = { ["Guest"] = partitions } };
    }

    [Fact]
    public async Task WithoutAList_TheForecastSaysThatItCannotKnow_AndCountsTheCallsThatRepeat()
    {
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(Guests);

        BackupInfo info = await RestoreAsync(target, await BackUpGuestsAsync(), new() { DryRun = true });

        string notes = string.Join('\n', info.Forecast!.Notes);
        Assert.Matches("(?s)Every command since .* is lost.*'Guest': 2 pending effects.*consumers.*erased since.*'Guest'.*cannot know", notes);
        Assert.Empty(info.Forecast.Warnings);
        Assert.Equal(["Guest"], (await target.Client.Admin.GetRoutingTableAsync()).Rings.Select(ring => ring.Name));
    }

    [Fact]
    public async Task MessagesToAnErasedKey_AreLeftOut_AndARequestIsRejected()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(One.AddStateMachine<Pager>()),
            target = await DikeTestCluster.StartAsync(One.AddStateMachine<Pager>());

        // The messages stay pending, because their ring does not exist.
        await source.Client.Pager("bob").PageAsync("ann", asks: false);
        await source.Client.Pager("bob").PageAsync("eve", asks: true);
        await source.Client.Pager("cy").PageAsync("dan", asks: true);
        byte[] file = await WithEmptyRingAsync(await BackUpAsync(source), "far");

        BackupInfo info = await RestoreAsync(target, file, new() { ErasedKeys = { ["Pager"] = ["cy"], ["far"] = ["ann", "eve"] } });
        await target.RunUntilIdleAsync();

        Assert.Contains(info.Forecast!.Notes, note => note.Contains("0 overdue timers and 2 pending messages", StringComparison.Ordinal));
        Assert.Equal(["bob"], await target.Client.PagerPartitions().KeysAsync().ToListAsync());
        Assert.Equal(-1, await target.Client.Pager("bob").BeepsAsync());
        Assert.Equal(["dan"], await target.Client.PagerPartitions(new() { Ring = "far" }).KeysAsync().ToListAsync());
    }

    [Theory]
    [InlineData("guest", "ann", "no ring 'guest'")]
    [InlineData("Guest", "", "erased key of ring 'Guest' is invalid")]
    public async Task ErasedKeys_ThatCannotBeMeant_AreRefused(string ring, string key, string reason)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(Guests);
        byte[] file = await BackUpAsync(cluster);

        var options = new RestoreOptions { ErasedKeys = { [ring] = [key] } };
        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => RestoreAsync(cluster, file, options));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task BackupOfOneRing_IsRefused_AtBothEnds()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Subscribers),
            target = await DikeTestCluster.StartAsync(Subscribers);
        await source.Client.TransactAsync(tx =>
        {
            DikeUniqueExtensions.Unique(tx, "email", "a@b").Claim("ann");
            tx.Subscriber("ann").SetEmail("a@b");
        });

        var unwritten = await Assert.ThrowsAsync<DikeConfigurationException>(() => BackUpAsync(source, new() { Rings = { "Subscriber" } }));
        byte[] file = await BackUpAsync(source, new() { Rings = { "Subscriber" }, AcceptWarnings = true });
        var unrestored = await Assert.ThrowsAsync<DikeConfigurationException>(() => RestoreAsync(target, file, new()));
        BackupInfo info = await RestoreAsync(target, file, new() { AcceptWarnings = true });

        Assert.Matches("No backup was written.*'dike.unique'.*second owner.*--yes", unwritten.Message);
        Assert.Matches("lacks ring 'dike.unique'.*second owner.*--yes", unrestored.Message);
        Assert.Equal("dike.unique", Assert.Single(info.Forecast!.MissingRings));
        Assert.Equal("a@b", await target.Client.Subscriber("ann").EmailAsync());
    }

    [Fact]
    public async Task BackupOfAnEarlierFormat_LacksTheRingsThatOnlyTheNewClusterHas()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Subscribers), target = await DikeTestCluster.StartAsync(Subscribers);
        byte[] chosen = await BackUpAsync(source, new() { Rings = { "Subscriber" }, AcceptWarnings = true });
        byte[] earlier = await RewriteAsync(chosen, format: 1, manifest => manifest with { Omitted = [] });

        BackupInfo whole = await RestoreAsync(target, await BackUpAsync(source), new() { DryRun = true });
        BackupInfo part = await RestoreAsync(target, earlier, new() { DryRun = true });

        Assert.Empty(whole.Forecast!.MissingRings);
        Assert.Equal("dike.unique", Assert.Single(part.Forecast!.MissingRings));
    }

    [Fact]
    public async Task MemberThatMayHaveLostItsName_IsAWarning()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(One.AddStateMachine<Signup>()),
            target = await DikeTestCluster.StartAsync(One.AddStateMachine<SignupWithTotal>());
        await source.Client.Signup("a").VisitAsync();
        byte[] file = await BackUpAsync(source);

        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => RestoreAsync(target, file, new()));

        Assert.Matches("backup of Signup lacks _total.*renamed", refusal.Message);
    }

    private static Task<BackupInfo> RestoreAsync(DikeTestCluster cluster, byte[] file, RestoreOptions options) =>
        DikeBackup.RestoreAsync(cluster.Client, new MemoryStream(file), options);

    private static async Task<byte[]> BackUpAsync(DikeTestCluster cluster, BackupOptions? options = null)
    {
        using var file = new MemoryStream();
        await DikeBackup.CreateAsync(cluster.Client, file, options);
        return file.ToArray();
    }

    private static Task<byte[]> WithEmptyRingAsync(byte[] file, string name) => RewriteAsync(file, file[7], manifest =>
    {
        var empty = new PartitionSummary(1000, manifest.Builds[0].Node, 0, 0, 0, 0, 0, 0, []);
        return manifest with { Rings = manifest.Rings.Add(manifest.Rings[0] with { Name = name, Partitions = [empty] }) };
    });

    private static async Task<byte[]> RewriteAsync(byte[] file, byte format, Func<BackupManifest, BackupManifest> change)
    {
        using MemoryStream input = new(file), output = new();
        BackupReader reader = await BackupReader.OpenAsync(input, default);
        var blocks = new BackupBlocks(output, default) { Format = format };
        await blocks.WriteAsync(Wire.Payloads.Encode(change(reader.Manifest).Write));
        await reader.ReadPagesAsync(blocks.WriteAsync, BackupStage.Verifying, null);
        await blocks.WriteAsync(default);
        return output.ToArray();
    }

    /// <summary>All test clusters start at the same time.</summary>
    private static async Task<DikeTestCluster> StartLaterAsync(DikeTestClusterOptions options, int minutes)
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync(options);
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(minutes));
        return cluster;
    }

    /// <summary>Of 20 keys, 8 are used again after half an hour, which does not move their timers.</summary>
    private static async Task<byte[]> BackUpTicketsAsync()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Tickets);
        await ParkAsync(20);
        await source.AdvanceTimeAsync(TimeSpan.FromMinutes(30));
        await ParkAsync(8);
        return await BackUpAsync(source);

        Task ParkAsync(int count) =>
            Task.WhenAll(Enumerable.Range(0, count).Select(key => source.Client.ParkingTicket($"{key}").ParkAsync($"car {key}")));
    }

    /// <summary>Ann has a state, a stored result, an event, a dead letter and an effect. Bob has an effect.</summary>
    private static async Task<byte[]> BackUpGuestsAsync()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Guests);
        await source.Client.Guest("ann", new() { IdempotencyKey = "once" }).SayAsync("secret");
        await source.Client.Guest("bob").SayAsync("public");
        await source.Client.Guest("bob").TellAsync("ann", "another secret");
        await source.RunUntilIdleAsync();
        await source.Client.Admin.PauseEffectsAsync();
        await source.Client.Guest("ann").PostAsync();
        await source.Client.Guest("bob").PostAsync();
        return await BackUpAsync(source);
    }

    private sealed class FailingLoad : IProgress<BackupProgress>
    {
        public void Report(BackupProgress value)
        {
            if (value.Stage == BackupStage.Restoring)
            {
                throw new IOException("The disk is gone.");
            }
        }
    }
}
