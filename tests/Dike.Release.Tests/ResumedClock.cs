using System.Globalization;
using Dike.Node;

namespace Dike.Release.Tests;

/// <summary>Runs on from a time in the past.</summary>
internal sealed class ResumedClock(DateTimeOffset start) : TimeProvider
{
    private readonly TimeSpan _behind = System.GetUtcNow() - start;

    /// <summary>Continues a minute after the time with which a report begins.</summary>
    public static ResumedClock After(string time) => new(DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).AddMinutes(1));

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() - _behind;

    public void Install(DikeNodeOptions options)
    {
        Type platform = typeof(DikeNode).Assembly.GetType("Dike.Node.NodePlatform", throwOnError: true)!;
        NodeHost.SetInternal(options, "Platform", Activator.CreateInstance(platform, this)!);
    }
}
