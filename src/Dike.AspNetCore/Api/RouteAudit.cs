using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Dike.AspNetCore.Api;

/// <summary>Reports at the start what a route seems to enforce, and does not. It needs the whole pattern, with the prefixes of all groups.</summary>
internal sealed class RouteAudit(ApiMachine machine, IReadOnlySet<string> suppressed)
{
    // ASP.NET Core builds the endpoints several times.
    private readonly ConcurrentDictionary<string, bool> _logged = [];

    public void Check(ApiRoute route, EndpointBuilder endpoint)
    {
        RoutePattern pattern = ((RouteEndpointBuilder)endpoint).RoutePattern;
        string name = $"{route.Verb} {pattern.RawText}";
        string[] used = [.. route.Templates.SelectMany(template => template.RouteParameters)];
        if (used.FirstOrDefault(one => pattern.GetParameter(one) is null && !IsKeyOfPage(one)) is { } unknown)
        {
            machine.Require(false, $"a template uses {{{unknown}}}, which is no parameter of the route {name}");
        }

        foreach (string parameter in pattern.Parameters.Select(one => one.Name).Except([RouteKey.Name, .. used], StringComparer.OrdinalIgnoreCase))
        {
            if ((route as PageRoute)?.Index?.IsFixedBy(parameter) != true && (route as OwnerRoute)?.Takes(parameter) != true)
            {
                Warn(parameter, $"the route {name} ignores {{{parameter}}}, so every value of it reaches the same keys. "
                    + $"Call KeyFrom(\"{{{parameter}}}:{{key}}\"), or fill an argument or a member of the index with ArgumentFrom");
            }
        }

        if (!endpoint.Metadata.OfType<IDisableValidationMetadata>().Any())
        {
            foreach ((string rule, string place) in route.Method?.Rules.Unsupported ?? [])
            {
                Warn(rule, $"the validation {rule} of {place} is not applied. "
                    + "Dike applies only the standard attributes, on stored values of a fitting type. Check this rule in the handler");
            }
        }

        string? method = route.Method is { } called ? machine.CodeNameOf(called.Contract) : null;
        if (DeclaredPolicies.FindUnmet(machine.Type, method, endpoint.Metadata) is { } guarded)
        {
            Warn("Authorize", $"the route {name} ignores [Authorize] on {guarded.Name}. Call RequireAuthorization on MapDike with the same policy");
        }

        bool IsKeyOfPage(string parameter) => route is PageRoute or KeysRoute or OwnerRoute && RequestTemplate.IsKey(parameter);
    }

    private void Warn(string subject, string problem)
    {
        if (suppressed.Contains(subject))
        {
            return;
        }

        problem += $". If it is intended, call SuppressWarning(\"{subject}\")";
        machine.Require(!machine.Options.TreatWarningsAsErrors, problem);
        if (_logged.TryAdd(problem, true))
        {
            WebLog.RouteIsUnsafe(machine.Logger, machine.Type.Name, problem);
        }
    }
}
