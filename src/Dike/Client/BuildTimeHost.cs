using System.Reflection;

namespace Dike.Client;

/// <summary>A build that generates OpenAPI documents starts the application's host, with its hosted services.</summary>
internal static class BuildTimeHost
{
    public const string Advice = "No node runs while a build generates OpenAPI documents, so a call that the host's start awaits fails the build. "
        + "Move it from StartAsync to a BackgroundService, or skip it if the entry assembly is GetDocument.Insider.";

    /// <summary>Whether this process is the tool of <c>Microsoft.Extensions.ApiDescription.Server</c>.</summary>
    public static bool IsCurrent { get; } = Assembly.GetEntryAssembly()?.GetName().Name == "GetDocument.Insider";
}
