using System.ComponentModel.DataAnnotations;
using System.Security.Claims;
using System.Security.Cryptography;
using Dike;
using Microsoft.AspNetCore.Mvc;

namespace Shop;

public sealed record Login([Required, EmailAddress, MaxLength(254)] string Email);

/// <summary>Sign-up, sign-in and erasure. The first two change several keys in one transaction.</summary>
public static class AccountRoutes
{
    public static async Task SignUpAsync(Login login, HttpContext http, IDikeClient dike)
    {
        string tenant = RandomNumberGenerator.GetHexString(16, lowercase: true);
        string secret = RandomNumberGenerator.GetHexString(SessionAuthentication.SecretLength);
        await dike.TransactAsync(tx =>
        {
            tx.Tenant(tenant).SignUp(login.Email);
            tx.Session(Session.KeyOf(secret)).Open(tenant);
        });
        SignIn(secret, http);
    }

    public static async Task MailCodeAsync(Login login, IDikeClient dike)
    {
        if (await dike.TenantPartitions().OwnerOfEmailAsync(login.Email) is { } tenant)
        {
            string secret = RandomNumberGenerator.GetHexString(SessionAuthentication.SecretLength);
            await dike.TransactAsync(tx =>
            {
                tx.Session(Session.KeyOf(secret)).Open(tenant);
                tx.Tenant(tenant).Notify($"Your sign-in code is {secret}");
            });
        }
    }

    public static void SignIn([FromBody] string code, HttpContext http) => http.Response.Cookies.Append(
        SessionAuthentication.Cookie, code, new() { HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = http.Request.IsHttps });

    public static async Task EraseAsync(ClaimsPrincipal user, HttpResponse response, IDikeClient dike)
    {
        await dike.Tenant(user.Identity!.Name!).EraseAsync();
        response.Cookies.Delete(SessionAuthentication.Cookie);
    }
}
