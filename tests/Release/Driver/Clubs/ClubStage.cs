namespace Dike.Release;

/// <summary>The keys of one stage of <see cref="ClubData"/>.</summary>
internal sealed record ClubStage(string Key)
{
    /// <summary>The origin of the drawing whose timer is due after all others of its key.</summary>
    public const string LastTimer = "last timer";

    public static ClubStage[] All { get; } = [new("snapshot"), new("tail")];

    /// <summary>Raffles in both partitions, which get messages and take part in transactions.</summary>
    public string[] Neighbours => [.. Enumerable.Range(0, 6).Select(number => $"{Key}-neighbour-{number}")];

    /// <summary>The key of the prepared transaction.</summary>
    public string Locked => $"{Key}-locked";

    public string Resident => $"{Key}-resident";

    /// <summary>The member who has changed both its city and its address.</summary>
    public string Mover => $"{Key}-mover";

    public string Erased => $"{Key}-erased";

    public string[] Members => [Resident, Mover, Erased];

    public static string AddressOf(string member) => $"{member}@Example.org";

    /// <summary>The key of a trip, and of its visa.</summary>
    public string TripOf(Plot plot) => $"{Key}-{plot}";
}
