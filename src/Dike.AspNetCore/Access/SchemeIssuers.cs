using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Dike.AspNetCore.Access;

/// <summary>
/// Reads from the options of a JWT bearer or OpenID Connect scheme whether it accepts several issuers. It goes by the names of their
/// properties, because those types are in packages that an app may not have.
/// </summary>
internal static class SchemeIssuers
{
    private const string Validation = "TokenValidationParameters";

    /// <summary>The issuers of a scheme, for a message. Null unless its options show more than one.</summary>
    public static async Task<string?> DescribeSeveralAsync(IServiceProvider services, string name)
    {
        AuthenticationScheme? scheme = await services.GetRequiredService<IAuthenticationSchemeProvider>().GetSchemeAsync(name).ConfigureAwait(false);
        if (scheme is null || OptionsOf(services, scheme) is not { } options)
        {
            return null;
        }

        object? validation = Read(options, Validation);
        IEnumerable<string?> listed = Read(validation, "ValidIssuers") as IEnumerable<string?> ?? [];
        string?[] issuers = [.. listed.Prepend(Read(validation, "ValidIssuer") as string).Where(one => !string.IsNullOrEmpty(one)).Distinct()];
        if (issuers.Length > 1)
        {
            return $"the issuers {string.Join(" and ", issuers)}";
        }

        return Read(options, "Authority") is string authority && IsOfAllTenants(authority) ? $"the tenants of {authority}" : null;
    }

    /// <summary>Microsoft Entra has these names in place of a tenant's id.</summary>
    private static bool IsOfAllTenants(string authority) =>
        Uri.TryCreate(authority, UriKind.Absolute, out Uri? address) && address.AbsolutePath.Split('/') is [_, "common" or "organizations", ..];

    /// <summary>Other schemes' options are not created, because that would validate them before their first use.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2065", Justification = "If the property is trimmed, UserIds checks the issuer of each request.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "If the property is trimmed, UserIds checks the issuer of each request.")]
    private static AuthenticationSchemeOptions? OptionsOf(IServiceProvider services, AuthenticationScheme scheme)
    {
        foreach (Type type in scheme.HandlerType.GetConstructors().SelectMany(one => one.GetParameters()).Select(one => one.ParameterType))
        {
            if (typeof(IOptionsMonitor<AuthenticationSchemeOptions>).IsAssignableFrom(type)
                && type.GenericTypeArguments is [Type options] && options.GetProperty(Validation) is not null)
            {
                return ((IOptionsMonitor<AuthenticationSchemeOptions>)services.GetRequiredService(type)).Get(scheme.Name);
            }
        }

        return null;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2065", Justification = "If the property is trimmed, UserIds checks the issuer of each request.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "If the property is trimmed, UserIds checks the issuer of each request.")]
    private static object? Read(object? owner, string property) => owner?.GetType().GetProperty(property)?.GetValue(owner);
}
