using System.Reflection;
using Dike.Node;

namespace Dike;

/// <summary>Lets a test write the logs of an old release, whose rules apply must keep.</summary>
internal static class OldLevels
{
    private const int Floor = 8;

    /// <summary>Has the node's groups log a feature level, or the newest for null. Some test projects see only the public API.</summary>
    public static void LogAt(this DikeNodeOptions node, int? level)
    {
        node.Cluster.MaxFeatureLevel = level < Floor ? Floor : level;
        PropertyInfo logged = typeof(DikeNodeOptions).GetProperty("LoggedLevel", BindingFlags.Instance | BindingFlags.NonPublic)!;
        logged.SetValue(node, level < Floor ? level : null);
    }
}
