using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.DataProtection;

/// <summary>Fails a request with a sign-in cookie while the host has no keys. The framework would serve its user as a stranger.</summary>
internal sealed class CookieGuard(ICookieManager cookies, KeyRepository keys) : ICookieManager
{
    public string? GetRequestCookie(HttpContext context, string key)
    {
        string? cookie = cookies.GetRequestCookie(context, key);
        if (!string.IsNullOrEmpty(cookie))
        {
            keys.EnsureRead();
        }

        return cookie;
    }

    public void AppendResponseCookie(HttpContext context, string key, string? value, CookieOptions options) =>
        cookies.AppendResponseCookie(context, key, value, options);

    public void DeleteCookie(HttpContext context, string key, CookieOptions options) => cookies.DeleteCookie(context, key, options);
}
