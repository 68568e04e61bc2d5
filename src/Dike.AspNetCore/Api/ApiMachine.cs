using System.Diagnostics.CodeAnalysis;
using System.Security.Claims;
using Dike.AspNetCore.Errors;
using Dike.Client;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Dike.AspNetCore.Api;

/// <summary>What the routes of one call of <c>MapDike</c> share.</summary>
internal sealed class ApiMachine
{
    private readonly ClientContract<ICallChannel> _untyped;
    private readonly DikeCallOptions? _options;
    private readonly IDikeClient _client;

    public ApiMachine(Type type, MachineContract contract, DikeApiBuilder api, IServiceProvider services)
    {
        _untyped = new(contract, static channel => channel);
        _options = api.CallOptions;
        _client = services.GetKeyedService<IDikeClient>(api.ClientName) ?? throw new InvalidOperationException(
            $"MapDike needs an IDikeClient{(api.ClientName is null ? "" : $" named '{api.ClientName}'")}. Call AddDike or AddDikeClient first.");
        Type = type;
        Contract = contract;
        Json = new(contract);
        MaxBodyBytes = api.MaxBodyBytes;
        MaxBodyTokens = api.MaxBodyTokens;
        Errors = services.GetRequiredService<DikeExceptionHandler>();
        Options = services.GetRequiredService<IOptions<DikeHttpOptions>>().Value;
        Key = new RequestTemplate(this, api.KeyTemplate ?? "{key}");
        Arguments = api.ArgumentTemplates.ToDictionary(one => one.Key, one => new RequestTemplate(this, one.Value), StringComparer.OrdinalIgnoreCase);
    }

    public Type Type { get; }

    public MachineContract Contract { get; }

    public WebJson Json { get; }

    public int MaxBodyBytes { get; }

    public int MaxBodyTokens { get; }

    public DikeExceptionHandler Errors { get; }

    public DikeHttpOptions Options { get; }

    public RequestTemplate Key { get; }

    /// <summary>What the server fills in, by the name of the parameter or index member.</summary>
    public Dictionary<string, RequestTemplate> Arguments { get; }

    /// <summary>What the pattern of a route for one key begins with.</summary>
    public string KeySegment => Key.HasKey ? "/{key}" : "";

    public string KeyOf(HttpContext http)
    {
        string key = Key.Fill(http);
        return KeyRing.Invalid(key) is { } fault ? throw new InvalidRequestException(RouteKey.Name, fault) : key;
    }

    public ICallChannel Channel(string key) => _client.Get(_untyped, key, _options);

    /// <summary>The channel for a command with the header <c>Idempotency-Key</c>.</summary>
    public ICallChannel OnceChannel(HttpContext http)
    {
        string once = http.Request.GetDikeIdempotencyKey();
        Claim? user = SignedInUser.RequireId(http, Options);
        DikeCallOptions options = (_options ?? new()) with { IdempotencyKey = once, IdempotencyOwner = SignedInUser.OwnerOf(http, user) };
        return _client.Get(_untyped, KeyOf(http), options);
    }

    public async ValueTask<Guid> ClusterIdAsync(CancellationToken token)
    {
        ClientShell shell = ToolChannel.Of(_client.Admin).Shell;
        if (shell.Cluster().Id == Guid.Empty)
        {
            await _client.Admin.GetRoutingTableAsync(token).ConfigureAwait(false);
        }

        return shell.Cluster().Id;
    }

    public IDikeEventFeed<ICallChannel> Feed(string key) => DikeEventFeed.Of(_client, _untyped, key, _options);

    public ApiMethod[] Find(string name)
    {
        MethodContract[] callable = [.. Contract.Methods.Where(one => !one.IsInternal)];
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
    public bool IsOfWorkflow(MethodContract method) => method.Name.StartsWith(GeneratedCommands.WorkflowPrefix, StringComparison.Ordinal)
        && Json.DeclarationOf(method.Name) is not null && Contract.Methods.Any(one => one is { Name: GeneratedCommands.Timer, IsInternal: true });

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
            throw new InvalidOperationException($"MapDike cannot serve {Type.Name}: {problem}.");
        }
    }

    public void RequireDistinct(IEnumerable<string> names, string what)
    {
        string? twice = names.CountBy(name => name, StringComparer.OrdinalIgnoreCase).FirstOrDefault(one => one.Value > 1).Key;
        Require(twice is null, $"'{twice}' names two {what}");
    }

    public string CodeNameOf(MethodContract method) => Json.DeclarationOf(method.Name)?.Split('(')[0].Split('.')[^1] ?? method.Name;
}
