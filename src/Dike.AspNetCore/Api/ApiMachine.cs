using System.Diagnostics.CodeAnalysis;
using Dike.AspNetCore.Errors;
using Dike.Json;
using Dike.Migration;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.AspNetCore.Api;

/// <summary>What the routes of one call of <c>MapDike</c> share.</summary>
internal sealed class ApiMachine(Type type, MachineContract contract, DikeApiBuilder api, IServiceProvider services)
{
    private readonly ClientContract<ICallChannel> _untyped = new(contract, static channel => channel);
    private readonly DikeCallOptions? _options = api.CallOptions;
    private readonly IDikeClient _client = services.GetKeyedService<IDikeClient>(api.ClientName) ?? throw new InvalidOperationException(
        $"MapDike needs an IDikeClient{(api.ClientName is null ? "" : $" named '{api.ClientName}'")}. Call AddDike or AddDikeClient first.");

    public Type Type => type;

    public MachineContract Contract => contract;

    public WebJson Json { get; } = new(contract);

    public int MaxBodyBytes { get; } = api.MaxBodyBytes;

    public DikeExceptionHandler Errors { get; } = services.GetRequiredService<DikeExceptionHandler>();

    public static string KeyOf(HttpContext http)
    {
        string key = (string)http.GetRouteValue(RouteKey.Name)!;
        return KeyRing.Invalid(key) is { } fault ? throw new InvalidRequestException(RouteKey.Name, fault) : key;
    }

    public ICallChannel Channel(string key, string? idempotencyKey = null) =>
        _client.Get(_untyped, key, idempotencyKey is null ? _options : (_options ?? new()) with { IdempotencyKey = idempotencyKey });

    public IDikeEventFeed<ICallChannel> Feed(string key) => DikeEventFeed.Of(_client, _untyped, key, _options);

    public ApiMethod[] Find(string name)
    {
        MethodContract[] callable = [.. contract.Methods.Where(one => !one.IsInternal)];
        MethodContract[] found = Array.FindAll(callable, one => CodeNameOf(one) == name);
        if (found.Length == 0 || (found.Length > 1 && !found.All(IsOfWorkflow)))
        {
            found = Array.FindAll(callable, one => one.Name == name);
        }

        string known = string.Join(", ", callable.Select(one => one.Name));
        Require(found.Length > 0, $"'{name}' is unknown, internal or overloaded. Name one of {known}");
        return Array.ConvertAll(found, method => new ApiMethod(this, method));
    }

    /// <summary>Whether the generator has written the method for a workflow.</summary>
    public bool IsOfWorkflow(MethodContract method) => method.Name.StartsWith(ApiMethod.Workflow, StringComparison.Ordinal)
        && Json.DeclarationOf(method.Name) is not null && contract.Methods.Any(one => one is { Name: "WorkflowTimer", IsInternal: true });

    /// <summary>Returns the layout, if all its values have a form in JSON.</summary>
    public Layout Checked(Layout root, string user)
    {
        foreach (Layout part in WebJson.Reach(root))
        {
            Require(part.Form != LayoutForm.Opaque, $"{user} uses the [MemoryPackable] type {part.Type}, which has no JSON. Write its route by hand");
            string? hidden = Array.Find(part.Members, Json.IsIgnored)?.Place;
            Require(hidden is null, $"{user} would expose {hidden} despite its [JsonIgnore]. Use a type without that member");
            RequireDistinct(part.HasMembers ? Json.MembersOf(part).Select(one => one.Name) : [], $"members of {part.Type} in JSON. Rename one");
        }

        return root;
    }

    public void Require([DoesNotReturnIf(false)] bool condition, string problem)
    {
        if (!condition)
        {
            throw new InvalidOperationException($"MapDike cannot serve {type.Name}: {problem}.");
        }
    }

    public void RequireDistinct(IEnumerable<string> names, string what)
    {
        string? twice = names.CountBy(name => name, StringComparer.OrdinalIgnoreCase).FirstOrDefault(one => one.Value > 1).Key;
        Require(twice is null, $"'{twice}' names two {what}");
    }

    private string CodeNameOf(MethodContract method) => Json.DeclarationOf(method.Name)?.Split('(')[0].Split('.')[^1] ?? method.Name;
}
