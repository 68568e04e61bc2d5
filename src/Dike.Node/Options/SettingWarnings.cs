using Dike.Node.Diagnostics;
using Dike.Settings;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node;

/// <summary>Logs the settings that are valid but probably do not mean what their author intended.</summary>
internal static partial class SettingWarnings
{
    public static void Log(DikeNodeOptions options)
    {
        foreach ((string path, (string text, object value)) in options.TypedValues)
        {
            if (value is TimeSpan && SettingText.DurationWarning(text) is { } warning && options.LoggerFactory is { } loggers)
            {
                Misleading(loggers.CreateLogger(NodeLog.Category), options.Node.Name, path, warning);
            }
        }

        foreach ((string path, string reason) in DeploymentRisks.Problems(options, options.HasHeapLimit))
        {
            Misleading(options.LoggerFactory?.CreateLogger(NodeLog.Category) ?? NullLogger.Instance, options.Node.Name, path, reason);
        }
    }

    [LoggerMessage(2720, LogLevel.Warning, "Node {Node}: {Setting} {Warning}")]
    private static partial void Misleading(ILogger logger, string node, string setting, string warning);
}
