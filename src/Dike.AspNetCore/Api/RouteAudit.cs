using System.Runtime.CompilerServices;
using Dike.AspNetCore.Binding;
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

        bool mayLoseRules = !RuntimeFeature.IsDynamicCodeSupported && !endpoint.Metadata.OfType<IDisableValidationMetadata>().Any();
        if (mayLoseRules && route.Method is { } method && FindLostRule(method) is { } member)
        {
            Refuse(member, $"Native AOT has removed the validation of {member}. "
                + "Keep it with [DynamicDependency(DynamicallyAccessedMemberTypes.All, typeof(...))] on a method of the app");
        }

        bool IsKeyOfPage(string parameter) => route is PageRoute or KeysRoute or OwnerRoute && RequestTemplate.IsKey(parameter);
    }

    /// <summary>A parameter or member that has an attribute in the source, and none by reflection.</summary>
    private string? FindLostRule(ApiMethod method)
    {
        ApiParameter[] validated = Array.FindAll(method.AllParameters, one => !one.Rules.IsSkipped);
        IEnumerable<string> bare =
            from parameter in validated
            where parameter.Rules.Attributes.Length == 0
            select method.Arguments.Members[parameter.Declared.Position].Place;
        return bare.FirstOrDefault(place => machine.Json.RulesAt(place).Any())
            ?? machine.Rules.FindLost(validated.Select(one => one.Type), method.Arguments, machine.Json);
    }

    private void Refuse(string subject, string problem) => api.RefuseUnlessSuppressed(machine, subject, problem);
}
