namespace Dike.Testing.Workloads;

/// <summary>Holds the counts, offsets and distinct values of the labels' index against its plain listing, once no caller writes.</summary>
internal static class LabelCheck
{
    /// <summary>One to three labels, which may repeat.</summary>
    public static string[] Draw(SimulationContext run) =>
        [.. Enumerable.Range(0, run.Random.Next(1, 4)).Select(_ => CrateBase.Labels[run.Random.Next(CrateBase.Labels.Length)])];

    public static async Task RunAsync(SimulationContext run)
    {
        ICratePartitions crates = run.Client.CratePartitions();
        string[] labels = Draw(run);
        ICratePartitions.IMatches lookup = run.Random.Next(3) == 0 ? crates.ByLabel() : crates.ByLabel(labels);
        lookup = run.Random.Next(2) == 0 ? lookup : lookup.Descending();
        lookup = run.Random.Next(2) == 0 ? lookup : lookup.And(crates.ByLabel(Draw(run)));
        List<(string Key, int Number)> before = await AllAsync(run).ConfigureAwait(true);
        List<string> keys = await lookup.KeysAsync().ToListAsync().ConfigureAwait(true);
        int offset = run.Random.Next(keys.Count + 1);
        DikeOffsetPage<string> page = await lookup.KeysAsync().ToOffsetPageAsync(offset, 5, withCount: true).ConfigureAwait(true);
        DikeKeyPage<DikeValueCount<string>> values = await crates.ByLabel().DistinctAsync().ConfigureAwait(true);
        if (!before.SequenceEqual(await AllAsync(run).ConfigureAwait(true)))
        {
            // A write that had timed out has come late.
            return;
        }

        run.Require(keys.Distinct().Count() == keys.Count, $"A look-up by labels repeats a key: {string.Join(' ', keys)}.");
        run.Require(
            page.TotalCount == keys.Count && page.Items.SequenceEqual(keys.Skip(offset).Take(5)),
            $"The page at {offset} is {string.Join(' ', page.Items)} of {page.TotalCount}, and all keys are {string.Join(' ', keys)}.");
        string[] expected =
        [
            .. before.SelectMany(crate => CrateBase.LabelsOf(crate.Number).Select(label => label.ToUpperInvariant()).Distinct())
                .CountBy(label => label).Select(one => $"{one.Key}={one.Value}").Order(StringComparer.Ordinal),
        ];
        string[] found = [.. values.Items.Select(one => $"{one.Value.ToUpperInvariant()}={one.Count}")];
        run.Require(found.SequenceEqual(expected), $"The labels are {string.Join(' ', found)}, and the crates have {string.Join(' ', expected)}.");
    }

    private static ValueTask<List<(string Key, int Number)>> AllAsync(SimulationContext run) =>
        run.Client.CratePartitions().LatestAsync().ToListAsync();
}
