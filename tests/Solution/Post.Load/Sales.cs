namespace Post;

/// <summary>The same sales in every run: two tenants, one buyer with a tenth of all, mixed offsets, and texts as people type them.</summary>
internal static class Sales
{
    private static readonly string[] Texts =
        ["Parcel", "Päckchen; versichert", "=Express", "Pallet \"XL\", 2 m", "速達", "Return\nlabel", "3. Mai", ""];
    private static readonly int[] OffsetMinutes = [0, 60, 120, -300, 330];
    private static readonly DateTimeOffset Start = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static IEnumerable<(string Tenant, string Key, Sale Sale)> Draw(int count)
    {
        var random = new Random(1);
        for (int index = 0; index < count; index++)
        {
            bool isLargest = random.Next(10) == 0;
            string tenant = isLargest || random.Next(3) > 0 ? "acme" : "globex";
            int buyer = isLargest ? 0 : random.Next(1, 2 + (count / 200));
            DateTimeOffset soldAt = Start.AddTicks(random.NextInt64(730 * TimeSpan.TicksPerDay));
            TimeSpan offset = TimeSpan.FromMinutes(OffsetMinutes[random.Next(OffsetMinutes.Length)]);
            Charge[] charges = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => DrawCharge(random))];
            yield return (tenant, $"{tenant}:i{index}", new Sale($"{tenant}:b{buyer}", soldAt.ToOffset(offset), charges));
        }
    }

    private static Charge DrawCharge(Random random) =>
        new(Texts[random.Next(Texts.Length)], (uint)random.Next(1, 25), random.Next(-500, 20_000) / (random.Next(4) == 0 ? 1_000m : 100m));
}
