using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.Access;

/// <summary>What an endpoint and its groups require of a caller.</summary>
/// <param name="Own">The policies that the endpoint names or declares.</param>
/// <param name="Default">The app's default policy if the endpoint uses it, or null.</param>
/// <param name="Schemes">The authentication schemes that those name. If there are none, the app's default scheme applies.</param>
internal sealed record RoutePolicy(IReadOnlyList<IAuthorizationRequirement> Own, AuthorizationPolicy? Default, IReadOnlyList<string> Schemes)
{
    private const StringSplitOptions Trimmed = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;

    /// <summary>Whether every user of the app passes. The default policy is what the app asks of all its users, so it does not count.</summary>
    public bool AdmitsEveryUser => Own.All(requirement => requirement is DenyAnonymousAuthorizationRequirement);

    /// <summary>Whether it runs code of the app, whose answer may depend on the key.</summary>
    public bool MayReadKey => Own.Concat(Default?.Requirements ?? []).Any(requirement => !IsAboutUser(requirement));

    public static async Task<RoutePolicy> OfAsync(IEnumerable<object> metadata, IServiceProvider services)
    {
        IAuthorizationPolicyProvider? provider = services.GetService<IAuthorizationPolicyProvider>();
        List<AuthorizationPolicy> policies = [.. metadata.OfType<AuthorizationPolicy>()];
        List<IAuthorizationRequirement> own = [.. metadata.OfType<IAuthorizationRequirementData>().SelectMany(one => one.GetRequirements())];
        List<string> schemes = [];
        bool usesDefault = policies.Count == 0
            && metadata.OfType<IAuthorizeData>().Any(one => string.IsNullOrWhiteSpace(one.Policy) && Split(one.Roles).Length == 0);
        foreach (IAuthorizeData data in metadata.OfType<IAuthorizeData>())
        {
            schemes.AddRange(Split(data.AuthenticationSchemes));
            if (Split(data.Roles) is { Length: > 0 } roles)
            {
                own.Add(new RolesAuthorizationRequirement(roles));
            }

            if (!string.IsNullOrWhiteSpace(data.Policy))
            {
                // ASP.NET Core reports an unknown name at the first request.
                AuthorizationPolicy? named = provider is null ? null : await provider.GetPolicyAsync(data.Policy).ConfigureAwait(false);
                policies.Add(named ?? new([new AssertionRequirement(_ => false)], []));
            }
        }

        AuthorizationPolicy? byDefault = usesDefault && provider is not null ? await provider.GetDefaultPolicyAsync().ConfigureAwait(false) : null;
        own.AddRange(policies.SelectMany(policy => policy.Requirements));
        schemes.AddRange(policies.Append(byDefault).SelectMany(policy => policy?.AuthenticationSchemes ?? []));
        return new(own, byDefault, schemes);
    }

    /// <summary>The names in a list such as <c>Roles</c>.</summary>
    public static string[] Split(string? names) => names?.Split(',', Trimmed) ?? [];

    private static bool IsAboutUser(IAuthorizationRequirement requirement) => requirement
        is DenyAnonymousAuthorizationRequirement or RolesAuthorizationRequirement or ClaimsAuthorizationRequirement or NameAuthorizationRequirement;
}
