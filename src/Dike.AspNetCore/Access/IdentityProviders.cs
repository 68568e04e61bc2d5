using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.Access;

/// <summary>Finds the authentication schemes that issue users' ids. Two of them can give one id to different users.</summary>
internal static class IdentityProviders
{
    /// <summary>Begins the names of the schemes of ASP.NET Core Identity, which gives its own id to a user of any external provider.</summary>
    private const string Identity = "Identity.";

    /// <summary>The providers whose users a policy admits.</summary>
    /// <param name="services">The app's services.</param>
    /// <param name="schemes">The policy's schemes. If it has none, the default scheme applies.</param>
    public static async Task<string[]> OfAsync(IServiceProvider services, IReadOnlyList<string> schemes)
    {
        if (services.GetService<IAuthenticationSchemeProvider>() is not { } provider)
        {
            return [];
        }

        AuthenticationScheme[] all = [.. await provider.GetAllSchemesAsync().ConfigureAwait(false)];
        AuthenticationScheme? byDefault = await provider.GetDefaultAuthenticateSchemeAsync().ConfigureAwait(false);
        return Behind(all.Where(one => schemes.Count == 0 ? one.Name == byDefault?.Name : schemes.Contains(one.Name)), all);
    }

    /// <summary>Whether the whole app has more than one.</summary>
    public static bool AreSeveral(IServiceProvider? services)
    {
        // ASP.NET Core keeps the schemes in memory, so the task has completed.
        AuthenticationScheme[] all = [.. services?.GetService<IAuthenticationSchemeProvider>()?.GetAllSchemesAsync().GetAwaiter().GetResult() ?? []];
        return all.Length > 1 && Behind(Local(all), all).Length > 1;
    }

    private static string[] Behind(IEnumerable<AuthenticationScheme> schemes, AuthenticationScheme[] all) =>
        [.. schemes.SelectMany(scheme => Behind(scheme, all)).Distinct()];

    private static string[] Behind(AuthenticationScheme scheme, AuthenticationScheme[] all)
    {
        if (scheme.Name.StartsWith(Identity, StringComparison.Ordinal))
        {
            return ["ASP.NET Core Identity"];
        }

        if (Is<PolicySchemeHandler>(scheme))
        {
            return Behind(Local(all), all);
        }

        // A cookie holds the ids that the external providers have given.
        string[] external = [.. all.Where(Is<IAuthenticationRequestHandler>).Select(one => one.Name)];
        return Is<IAuthenticationSignInHandler>(scheme) && external.Length > 0 ? external : [scheme.Name];
    }

    /// <summary>The schemes that read a user from a request.</summary>
    private static IEnumerable<AuthenticationScheme> Local(AuthenticationScheme[] all) =>
        all.Where(one => !Is<PolicySchemeHandler>(one) && !Is<IAuthenticationRequestHandler>(one));

    private static bool Is<THandler>(AuthenticationScheme scheme) => typeof(THandler).IsAssignableFrom(scheme.HandlerType);
}
