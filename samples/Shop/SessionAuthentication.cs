using System.Security.Claims;
using System.Text.Encodings.Web;
using Dike;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;

namespace Shop;

/// <summary>Turns the session cookie into a user whose name is the tenant's id.</summary>
public sealed class SessionAuthentication(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs, UrlEncoder url, IDikeClient dike)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, url)
{
    public const string Cookie = "session";
    public const int SecretLength = 32;

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (Request.Cookies[Cookie] is not { Length: SecretLength } secret)
        {
            return AuthenticateResult.NoResult();
        }

        try
        {
            string tenant = await dike.Session(Session.KeyOf(secret)).RenewAsync();
            var identity = new ClaimsIdentity([new Claim(ClaimTypes.Name, tenant)], Scheme.Name);
            return AuthenticateResult.Success(new AuthenticationTicket(new ClaimsPrincipal(identity), Scheme.Name));
        }
        catch (CommandRejectedException)
        {
            return AuthenticateResult.NoResult();
        }
    }
}
