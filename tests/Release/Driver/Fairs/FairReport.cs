using Dike.Workflows;

namespace Dike.Release;

/// <summary>Describes the stored fairs in lines of text. It changes nothing, so each build must give the lines of the release.</summary>
internal static class FairReport
{
    public static async Task<string[]> ReadAsync(IDikeClient client)
    {
        List<string> lines = [];
        foreach (FairStage stage in FairStage.All)
        {
            lines.AddRange(await StallsAsync(client, stage));
            lines.AddRange(await WorkflowsAsync(client, stage));
            foreach (string key in (string[])[stage.Key, stage.Later])
            {
                lines.Add($"booth {key}: {await client.Booth(key).WaitingAsync()} waiting, served '{await client.Booth(key).ServedAsync()}'");
            }
        }

        lines.AddRange(await DeadLettersAsync(client));
        return [.. lines.Order(StringComparer.Ordinal)];
    }

    public static async Task<IEnumerable<string>> DeadLettersAsync(IDikeClient client, string? ring = null)
    {
        var filter = new OutboxFilter(OutboxParts.DeadLetters) { Ring = ring };
        OutboxReport? outbox = null;
        await Expect.EventuallyAsync(
            async () => (outbox = await client.Admin.GetOutboxAsync(filter, maxEntries: 1_000)).Problems.IsEmpty, "all outboxes");
        return outbox!.Entries.CountBy(entry => $"{entry.Ring} {entry.Key} {entry.Kind}").Select(kind => $"dead letters of {kind.Key}: {kind.Value}");
    }

    private static async Task<List<string>> StallsAsync(IDikeClient client, FairStage stage)
    {
        List<string> sellers = await client.StallPartitions().ByGoods(stage.Key.ToUpperInvariant()).KeysAsync().ToListAsync();
        List<string> lines = [$"sellers of {stage.Key}: {string.Join(", ", sellers)}"];
        foreach (string key in stage.Stalls.Append(stage.Erased))
        {
            lines.Add($"stall {key}: {await client.Stall(key).ReadAsync()}");
            lines.Add($"sign {key} belongs to '{await client.StallPartitions().OwnerOfSignAsync(key.ToUpperInvariant())}'");
        }

        return lines;
    }

    private static async Task<List<string>> WorkflowsAsync(IDikeClient client, FairStage stage)
    {
        WorkflowStatus show = await client.Show(stage.Key).StatusAsync();
        List<string> lines = [$"show {stage.Key} is {show.Phase} with {await client.Show(stage.Key).StateAsync()} seats, and drew {show.Progress}"];
        foreach (string key in (string[])[stage.UnreadCoin, stage.UnreadCue])
        {
            (WorkflowStatus status, int? cents) = await client.Tab(key).ResultAsync();
            lines.Add($"tab {key} is {status.Phase} with {cents}");
        }

        return lines;
    }
}
