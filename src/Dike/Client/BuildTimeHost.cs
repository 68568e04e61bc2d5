using System.Reflection;

namespace Dike.Client;

/// <summary>A build that generates OpenAPI documents starts the application's host, with its hosted services.</summary>
internal static class BuildTimeHost
{
    /// <summary>Whether this process is the tool of <c>Microsoft.Extensions.ApiDescription.Server</c>.</summary>
    public static bool IsCurrent { get; } = Assembly.GetEntryAssembly()?.GetName().Name == "GetDocument.Insider";
}
