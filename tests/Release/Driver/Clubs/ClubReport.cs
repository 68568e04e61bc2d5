using System.Globalization;
using Dike.Uniqueness;

namespace Dike.Release;

/// <summary>Describes the clubs in lines of text, which are the same whichever build has finished their pending work.</summary>
internal static class ClubReport
{
    /// <summary>The lines that are known when the data is stored.</summary>
    public static async Task<string[]> ReadStoredAsync(IDikeClient client)
    {
        List<string> lines = [];
        foreach (ClubStage stage in ClubStage.All)
        {
            foreach (string key in stage.Neighbours.Prepend(stage.Key))
            {
                lines.AddRange(await DrawingsAsync(client, nameof(Raffle), key, storedBefore: DateTimeOffset.MaxValue));
            }

            foreach (Plot plot in Enum.GetValues<Plot>())
            {
                lines.AddRange(await new StoredTrip(client, stage, plot).ReadStoredAsync());
            }
        }

        return [.. lines];
    }

    public static async Task<string[]> ReadAsync(IDikeClient client, Office office)
    {
        // The data was written years ago. What a command draws today differs in each run.
        DateTimeOffset storedBefore = DateTimeOffset.UtcNow.AddDays(-1);
        List<string> lines = [.. office.Served.Select(work => $"{work.Value}, under the id {work.Key}")];
        foreach (ClubStage stage in ClubStage.All)
        {
            foreach (string key in (string[])[stage.Key, stage.Locked, .. stage.Neighbours])
            {
                lines.AddRange(await DrawingsAsync(client, nameof(Raffle), key, storedBefore));
            }

            lines.AddRange(await DrawingsAsync(client, Trip.MissingRing, stage.Key, storedBefore));
            lines.AddRange(await DrawingsAsync(client, Trip.MissingRing, stage.TripOf(Plot.Request), storedBefore));
            lines.AddRange(await MembersAsync(client, stage));
            foreach (StoredTrip trip in Enum.GetValues<Plot>().Select(plot => new StoredTrip(client, stage, plot)))
            {
                lines.AddRange(await trip.ReadStoredAsync());
                lines.AddRange(await trip.ReadEndAsync());
            }
        }

        foreach (string city in (string[])["", "Oslo", "Rome"])
        {
            lines.Add($"index of '{city}': {string.Join(", ", await client.MemberPartitions().ByCity(city).KeysAsync().ToListAsync())}");
        }

        return [.. lines.Order(StringComparer.Ordinal)];
    }

    private static async Task<IEnumerable<string>> DrawingsAsync(IDikeClient client, string ring, string key, DateTimeOffset storedBefore)
    {
        Drawing[] drawings = await client.Raffle(key, new() { Ring = ring }).DrawingsAsync();
        return drawings.Select(one => one.Time < storedBefore
            ? string.Create(CultureInfo.InvariantCulture, $"{ring} {key}: {one.Origin} drew {one.Values} at {one.Time:O}")
            : $"{ring} {key}: {one.Origin} ran later");
    }

    private static async Task<List<string>> MembersAsync(IDikeClient client, ClubStage stage)
    {
        List<string> lines = [$"phone {stage.Key} belongs to '{await client.Unique("phone", stage.Key).OwnerAsync()}'"];
        foreach (string member in stage.Members)
        {
            Task<string> city = client.Member(member).CityAsync();
            CommandRejectedException? rejection = await Expect.ErrorOfAsync<CommandRejectedException>(city);
            lines.Add($"member {member}: {rejection?.RejectionCode ?? await city}");

            string address = ClubStage.AddressOf(member).ToUpperInvariant();
            lines.Add($"address {address} belongs to '{await client.Unique("email", address, ignoreCase: true).OwnerAsync()}'");
            await foreach (DikeEvent one in client.MemberEvents(member).ReadHistoryAsync())
            {
                lines.Add($"member {member} {((MemberChanged)one.Data!).Change}, in event {one.Id}");
            }
        }

        return lines;
    }
}
