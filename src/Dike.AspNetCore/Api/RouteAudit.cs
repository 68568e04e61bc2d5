using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Dike.AspNetCore.Api;

/// <summary>Refuses at the start what a route seems to enforce, and does not. It needs the whole pattern, with the prefixes of all groups.</summary>
internal sealed class RouteAudit(ApiMachine machine, DikeApiBuilder api)
{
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
                Refuse(parameter, $"the route {name} ignores {{{parameter}}}, so every value of it reaches the same keys. "
                    + $"Call KeyFrom(\"{{{parameter}}}:{{key}}\"), or fill an argument or a member of the index with ArgumentFrom");
            }
        }

        if (!endpoint.Metadata.OfType<IDisableValidationMetadata>().Any())
        {
            foreach ((string rule, string place) in route.Method?.Rules.Unsupported ?? [])
            {
                Refuse(rule, $"the validation {rule} of {place} is not applied. "
                    + "Dike applies only the standard attributes, on stored values of a fitting type. Check this rule in the handler");
            }
        }

        bool IsKeyOfPage(string parameter) => route is PageRoute or KeysRoute or OwnerRoute && RequestTemplate.IsKey(parameter);
    }

    private void Refuse(string subject, string problem) => api.RefuseUnlessSuppressed(machine, subject, problem);
}
