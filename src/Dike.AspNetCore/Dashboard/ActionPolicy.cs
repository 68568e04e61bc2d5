using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.Dashboard;

/// <summary>The metadata by which a host turns the dashboard's buttons on, and the checks that guard them.</summary>
internal sealed class ActionPolicy(string name)
{
    /// <summary>A form of another site cannot set a header, and its script needs the consent of a CORS policy.</summary>
    private const string Header = "Dike-Dashboard";

    /// <summary>Null while the buttons are off.</summary>
    public static ActionPolicy? Of(HttpContext http) => http.GetEndpoint()?.Metadata.GetMetadata<ActionPolicy>();

    /// <summary>
    /// Whether the dashboard's own page may have sent a request. The browser's headers decide even where a CORS policy lets other sites in.
    /// Browsers send <c>Sec-Fetch-Site</c> only over HTTPS and to localhost, and <c>Origin</c> with every POST.
    /// </summary>
    public static bool IsFromOwnPage(HttpRequest request)
    {
        if (!request.Headers.ContainsKey(Header))
        {
            return false;
        }

        if (request.Headers["Sec-Fetch-Site"] is { Count: > 0 } site)
        {
            return site == "same-origin";
        }

        return Uri.TryCreate(request.Headers.Origin, UriKind.Absolute, out Uri? origin)
            && string.Equals(origin.Authority, request.Host.Value, StringComparison.OrdinalIgnoreCase);
    }

    /// <exception cref="InvalidOperationException">The app has no such policy.</exception>
    public async Task<bool> AllowsAsync(HttpContext http, DikeWorkflowAction action)
    {
        IAuthorizationPolicyProvider? policies = http.RequestServices.GetService<IAuthorizationPolicyProvider>();
        AuthorizationPolicy policy = (policies is null ? null : await policies.GetPolicyAsync(name).ConfigureAwait(false))
            ?? throw new InvalidOperationException($"AllowDikeWorkflowActions names the unknown policy '{name}'. Add it with AddPolicy.");

        // Unlike IAuthorizationService, the evaluator follows the policy's own authentication schemes.
        IPolicyEvaluator evaluator = http.RequestServices.GetRequiredService<IPolicyEvaluator>();
        AuthenticateResult user = await evaluator.AuthenticateAsync(policy, http).ConfigureAwait(false);
        return (await evaluator.AuthorizeAsync(policy, user, http, action).ConfigureAwait(false)).Succeeded;
    }
}
