using Dike.AspNetCore.Access;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace Dike.AspNetCore.Api;

/// <summary>Refuses at the start a route that lets a caller reach more keys than the app has said.</summary>
internal sealed class AccessAudit(ApiMachine machine, DikeApiBuilder api, ApiStartup startup, IServiceProvider services)
{
    private readonly ArgumentAudit _arguments = new(machine, api, startup);

    public void Check(ApiRoute route, EndpointBuilder endpoint)
    {
        string name = $"{route.Verb} {((RouteEndpointBuilder)endpoint).RoutePattern.RawText}";
        object[] guards = [.. endpoint.Metadata.Where(IsGuard)];
        machine.Require(
            guards.Length > 0,
            $"the route {name} would let every caller reach every key. Call RequireAuthorization with a policy, or else AllowAnonymous, "
            + "on the result of MapDike or on its route group. A fallback policy does not count");
        bool isAnonymous = guards.OfType<IAllowAnonymous>().Any();
        machine.Require(
            !isAnonymous || guards[^1] is IAllowAnonymous,
            $"the route {name} ignores its policy, because an earlier AllowAnonymous overrides it. Remove that, or map the route outside its group");

        // ASP.NET Core builds endpoints synchronously.
        RoutePolicy policy = RoutePolicy.OfAsync(guards, services).GetAwaiter().GetResult();
        route.PolicyMayReadKey = !isAnonymous && policy.MayReadKey;
        string? method = route.Method is { } called ? machine.CodeNameOf(called.Contract) : null;
        bool isOfWorkflow = route.Method is not null && machine.IsOfWorkflow(route.Method.Contract);
        if (DeclaredPolicies.FindUnmet(machine.Type, method, isOfWorkflow, isAnonymous ? [] : guards, policy) is { } guarded)
        {
            api.RefuseUnlessSuppressed(
                machine, "Authorize", $"the route {name} ignores [Authorize] on {guarded.Name}. Call RequireAuthorization with the same policy");
        }

        if (!isAnonymous && !api.AllowsAllKeys)
        {
            CheckKeys(route, name, policy, guards);
        }

        _arguments.Check(route, name);
        if (route.Templates.Any(template => template.NamesUser) && !api.Suppresses(UserIds.Subject))
        {
            CheckUsers(route, name, policy);
        }
    }

    private static bool IsGuard(object metadata) =>
        metadata is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData or IAllowAnonymous;

    private void CheckKeys(ApiRoute route, string name, RoutePolicy policy, object[] guards)
    {
        bool isChosenByCaller = machine.Key.RouteParameters.Any() && !route.Filters.Append(machine.Key).Any(template => template.DependsOnUser);
        machine.Require(
            !(isChosenByCaller && policy.AdmitsEveryUser),
            $"the route {name} would let every signed-in user reach every key. Build the key from the user, as with KeyFrom(\"{{user:id}}\"), "
            + "or give RequireAuthorization a policy, such as a role. If all keys are meant, call AllowAllKeys()");

        string names = string.Concat(guards.OfType<IAuthorizeData>().Where(one => one.Policy is not null).Select(one => $" '{one.Policy}'"));
        machine.Require(
            !(route is PageRoute { Counts: true } && policy.MayReadKey),
            $"the route {name} counts keys, and its policy{names} cannot be asked about them. Map ExposeDistinct and AllowOffsets in a call "
            + "whose policy requires only roles or claims. If this policy never reads the key, call AllowAllKeys()");
    }

    private void CheckUsers(ApiRoute route, string name, RoutePolicy policy)
    {
        bool isInKey = machine.Key.NamesUser;
        bool hasIssuer = isInKey ? machine.Key.NamesIssuer : route.Templates.Any(template => template.NamesIssuer);
        route.Users ??= isInKey
            ? startup.UsersOfKeys.GetOrAdd((machine.Type, api.ClientName, api.CallOptions?.Ring, api.KeyTemplate), new UserIds(machine, hasIssuer))
            : new UserIds(machine, hasIssuer);
        string[] providers = route.Users.Add(IdentityProviders.OfAsync(services, policy.Schemes).GetAwaiter().GetResult());
        machine.Require(
            hasIssuer || providers.Length < 2,
            $"the route {name} identifies a user without the issuer, but users of {string.Join(" and ", providers)} can have the same id or name. "
            + $"{UserIds.Advice}. If ids are unique across all of them, call SuppressWarning(\"{UserIds.Subject}\")");

        foreach (string scheme in hasIssuer ? [] : providers)
        {
            string? issuers = SchemeIssuers.DescribeSeveralAsync(services, scheme).GetAwaiter().GetResult();
            machine.Require(
                issuers is null,
                $"the route {name} identifies a user without the issuer, but the scheme {scheme} accepts {issuers}, whose users can have the same "
                + $"id or name. {UserIds.Advice}. If ids are unique across all of them, call SuppressWarning(\"{UserIds.Subject}\")");
        }
    }
}
