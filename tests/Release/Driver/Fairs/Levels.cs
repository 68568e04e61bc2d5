using System.Globalization;

namespace Dike.Release;

/// <summary>The feature levels of the scenarios.</summary>
internal static class Levels
{
    /// <summary>The newest level of release 0.5, which no later build may fall below.</summary>
    private const int LeastNewest = 7;

    public static int Newest { get; } =
        (int)typeof(IDikeClient).Assembly.GetType("Dike.Wire.FeatureLevels", throwOnError: true)!.GetField(nameof(Newest))!.GetValue(null)!;

    /// <summary>The level at which <c>write-data</c> holds the nodes, or null.</summary>
    public static int? Held { get; } =
        Environment.GetEnvironmentVariable("DIKE_RELEASE_LEVEL") is { Length: > 0 } level ? int.Parse(level, CultureInfo.InvariantCulture) : null;

    /// <summary>Waits until each node is at the newest level of its own build. A group follows before its next command or hash.</summary>
    public static Task ReachNewestAsync(IDikeClient client) =>
        ReachAsync(client, level => level.Active == level.Supported && level.Active >= LeastNewest, "the newest feature level");

    public static Task ReachHeldAsync(IDikeClient client) =>
        Held is null ? Task.CompletedTask : ReachAsync(client, level => level.Active == Held, $"feature level {Held}");

    private static Task ReachAsync(IDikeClient client, Func<FeatureLevelStatus, bool> isReached, string what) => Expect.EventuallyAsync(
        async () => await client.Admin.GetStatusAsync() is { Count: > 0 } nodes && nodes.All(node => node.FeatureLevel is { } one && isReached(one)),
        what);
}
