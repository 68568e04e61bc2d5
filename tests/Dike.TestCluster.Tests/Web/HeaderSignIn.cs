using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Dike.TestCluster.Tests.Web;

/// <summary>Signs in the user of the header <c>User</c> for an hour. The policy "owner" lets a user call the key with that name.</summary>
internal sealed class HeaderSignIn(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, UrlEncoder.Default)
{
    public static void Register(IServiceCollection services)
    {
        new AuthenticationBuilder(services.AddAuthenticationCore()).AddScheme<AuthenticationSchemeOptions, HeaderSignIn>("header", null);
        services.AddSingleton(TimeProvider.System).AddAuthorizationBuilder().AddPolicy("owner", policy => policy.RequireAssertion(
            context => Equals(((HttpContext)context.Resource!).Request.RouteValues["key"], context.User.Identity?.Name)));
    }

    protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(Request.Headers["User"] is [string name]
        ? AuthenticateResult.Success(new(
            new(new ClaimsIdentity(ClaimsOf(name), "header")), new() { ExpiresUtc = TimeProvider.GetUtcNow().AddHours(1) }, "header"))
        : AuthenticateResult.NoResult());

    /// <summary>Each header <c>Claim: type=value</c> adds one. The user "-" has no name.</summary>
    private IEnumerable<Claim> ClaimsOf(string name) => Request.Headers.GetCommaSeparatedValues("Claim")
        .Select(claim => new Claim(claim.Split('=')[0], claim.Split('=')[1])).Concat(name == "-" ? [] : [new Claim(ClaimTypes.Name, name)]);
}
