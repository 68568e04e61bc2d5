namespace Dike.Client;

/// <summary>What nodes and clients say of a ring whose machine a build lacks. Most often its class was renamed.</summary>
internal static class LostRing
{
    /// <summary>Ends the problem of an empty replica. A status page has no code for that, so these words are part of the protocol.</summary>
    public const string EmptyMark = " This replica is empty.";

    public static bool IsEmpty(string? problem) => problem?.EndsWith(EmptyMark, StringComparison.Ordinal) == true;

    public static string HowToKeep(string machine) => $"If its class was renamed, mark it [StateMachine(\"{machine}\")].";

    public static string HowToDelete(string ring) =>
        $"To delete the ring, run 'dike rings delete {ring}', with --force if a partition has no leader.";

    public static string Blocks(RingRoute lost, string machine) =>
        $"Ring '{lost.Name}' has lost its machine '{lost.Machine}', and '{machine}' gets no ring while that one has data. "
        + $"{HowToKeep(lost.Machine)} {HowToDelete(lost.Name)}";

    /// <summary>For a call that finds no ring: what holds its creation up, as far as the builds of the connected nodes show. Or null.</summary>
    public static string? Find(string machine, RoutingTable table, LinkTable links)
    {
        BuildContracts[] builds =
            [.. links.Ready.Select(link => link.Contracts).OfType<BuildContracts>().Where(one => one.Find(machine) is not null)];
        bool isNew = builds.Length > 0 && table.Rings.All(ring => ring.Machine != machine);
        RingRoute? lost = table.Rings.FirstOrDefault(ring => builds.All(one => one.Find(ring.Machine) is null));
        return isNew && lost is not null ? Blocks(lost, machine) : null;
    }
}
