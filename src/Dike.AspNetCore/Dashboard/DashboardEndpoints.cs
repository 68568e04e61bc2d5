using Dike.AspNetCore.Access;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dike.AspNetCore.Dashboard;

/// <summary>Serves the page and its data, unless they would be public outside Development.</summary>
internal sealed class DashboardEndpoints(StatusSampler sampler, KeyBrowser browser, IHostEnvironment environment, ILogger logger)
{
    private bool _hasLogged;

    public Task PageAsync(HttpContext http) => ServeAsync(http, "text/html; charset=utf-8", () => Task.FromResult(DashboardPage.Html));

    public Task StatusAsync(HttpContext http) => ServeAsync(http, "application/json", () => sampler.GetAsync().WaitAsync(http.RequestAborted));

    public Task KeysAsync(HttpContext http) => ServeAsync(http, "application/json", () => browser.KeysAsync(http));

    public Task StateAsync(HttpContext http) => ServeAsync(http, "application/json", () => browser.StateAsync(http));

    public Task KeyAsync(HttpContext http) => ServeAsync(http, "application/json", () => browser.KeyAsync(http));

    public Task StuckAsync(HttpContext http) => ServeAsync(http, "application/json", () => browser.StuckAsync(http));

    public Task WorkflowsAsync(HttpContext http) => ServeAsync(http, "application/json", () => browser.WorkflowsAsync(http));

    public Task ActAsync(HttpContext http) => ServeAsync(http, "application/json", () => browser.ActAsync(http));

    /// <summary>ASP.NET Core runs such an endpoint only after the policy has passed. AllowAnonymous would override the policy.</summary>
    private static async Task<bool> IsProtectedAsync(HttpContext http) => http.GetEndpoint()?.Metadata is { } metadata
        && metadata.GetMetadata<IAuthorizeData>() is not null
        && metadata.GetMetadata<IAllowAnonymous>() is null
        && !(await RoutePolicy.OfAsync(metadata, http.RequestServices).ConfigureAwait(false)).AdmitsEveryUser;

    private async Task ServeAsync(HttpContext http, string contentType, Func<Task<byte[]>> read)
    {
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        if (!environment.IsDevelopment() && !await IsProtectedAsync(http).ConfigureAwait(false))
        {
            if (!Interlocked.Exchange(ref _hasLogged, true))
            {
                WebLog.DashboardUnprotected(logger);
            }

            await TypedResults.Text(WebLog.PolicyMissing, statusCode: StatusCodes.Status403Forbidden).ExecuteAsync(http).ConfigureAwait(false);
            return;
        }

        byte[] body = await read().ConfigureAwait(false);
        http.Response.Headers.ContentSecurityPolicy = DashboardPage.SecurityPolicy;
        http.Response.ContentType = contentType;
        await http.Response.Body.WriteAsync(body, http.RequestAborted).ConfigureAwait(false);
    }
}
