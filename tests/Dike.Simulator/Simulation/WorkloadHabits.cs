namespace Dike.Testing.Simulation;

/// <summary>
/// How the users of one run behave. Every seed draws its own habits, because they hide each other as faults do: where everything is asked twice, a lost answer never shows.
/// </summary>
/// <param name="UsersPerClient">How many users share one client and its session, each with a call under way.</param>
/// <param name="ReadShare">After which share of the acknowledged commands somebody reads the key at a node of his own choice.</param>
/// <param name="OldCopyShare">After which share of the calls a command of some time ago is sent again.</param>
/// <param name="BurstShare">The share of calls that follow the one before at once.</param>
/// <param name="MostPadding">How many bytes a padded command carries at most; 0 for none.</param>
/// <param name="PollMs">About how often somebody reads at each group's leader, so that it holds its lease; 0 for never.</param>
/// <param name="Pace">In which share of the time of the faults the calls are made: what the last call of a group leaves behind shows only if none follows.</param>
internal sealed record WorkloadHabits(int UsersPerClient, double ReadShare, double OldCopyShare, double BurstShare, int MostPadding, int PollMs, double Pace)
{
    /// <summary>The most bytes that a padded command carries in any run.</summary>
    public const int LongestPadding = 1_500;

    /// <summary>Draws the habits of a run.</summary>
    public static WorkloadHabits Draw(DeterministicRandom random) => new(
        1 + random.Next(3),
        random.Next(4) switch { 0 => 0, 1 => 0.3, _ => 1 },
        random.Next(3) switch { 0 => 0, 1 => 0.2, _ => 0.8 },
        random.Next(4) switch { < 2 => 0, 2 => 0.5, _ => 0.8 },
        random.Next(3) switch { 0 => 0, 1 => 300, _ => LongestPadding },
        random.Next(2) == 0 ? 0 : 250,
        random.Next(3) == 0 ? 0.7 : 1);
}
