using System.Diagnostics.CodeAnalysis;
using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Dike.AspNetCore.Binding;
using Dike.AspNetCore.Errors;
using Dike.AspNetCore.Json;
using Dike.AspNetCore.Validation;
using Dike.Client;
using Dike.Compatibility;
using Dike.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Dike.AspNetCore.Api;

/// <summary>What the routes of one call of <c>MapDike</c> share.</summary>
internal sealed class ApiMachine
{
    private readonly ClientContract<ICallChannel> _untyped;
    private readonly DikeCallOptions? _options;
    private readonly IDikeClient _client;
    private readonly DikeApiBuilder _api;

    public ApiMachine(Type type, MachineContract contract, DikeApiBuilder api, IServiceProvider services)
    {
        _untyped = new(contract, static channel => channel);
        _api = api;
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
        KeyPrefixes = api.KeyPrefixesFor(this);

        JsonSerializerOptions app = services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        var stored = new StoredTypes(type, contract.Schema, Json);
        Clients = ClientMethod.AllOf(contract);
        Input = new JsonForms(app, stored, isInput: true, hidesErrors: false, Options.ConfigureJson);
        Output = new JsonForms(app, stored, isInput: false, Errors.HidesInternals, Options.ConfigureJson);
        Plain = new JsonForms(new(JsonSerializerDefaults.Web), stored, isInput: true, hidesErrors: false, configure: null);
        Rules = new RuleBook(Input);
    }

    public Type Type { get; }

    public MachineContract Contract { get; }

    public WebJson Json { get; }

    /// <summary>For how long the host's node keeps idempotency keys. Null if the cluster runs elsewhere.</summary>
    public TimeSpan? LongestRetention => (_client as Client.IOwnNodeClient)?.LongestRetention;

    /// <summary>The methods of the generated client, by their tags.</summary>
    public Dictionary<uint, ClientMethod> Clients { get; }

    /// <summary>The JSON of arguments.</summary>
    public JsonForms Input { get; }

    /// <summary>The JSON of results and events.</summary>
    public JsonForms Output { get; }

    /// <summary>The JSON of arguments without the app's options, for the scalars in a URL.</summary>
    public JsonForms Plain { get; }

    public RuleBook Rules { get; }

    public int MaxBodyBytes { get; }

    public int MaxBodyTokens { get; }

    public DikeExceptionHandler Errors { get; }

    public DikeHttpOptions Options { get; }

    public RequestTemplate Key { get; }

    /// <summary>What the server fills in, by the name of the parameter or index member.</summary>
    public Dictionary<string, RequestTemplate> Arguments { get; }

    /// <summary>What precedes the keys in an argument, by its name. Null where any value is allowed.</summary>
    public Dictionary<string, RequestTemplate?> KeyPrefixes { get; }

    /// <summary>What the pattern of a route for one key begins with.</summary>
    public string KeySegment => Key.HasKey ? "/{key}" : "";

    public string KeyOf(HttpContext http)
    {
        string key = Key.Fill(http);
        if (KeyRing.Invalid(key) is not { } fault)
        {
            return key;
        }

        bool isOfUser = string.Concat(Key.UserValues(http)) is { Length: > 0 } ofUser && KeyRing.Invalid(ofUser) is not null;
        throw new InvalidRequestException(RouteKey.Name, fault, isOfUser ? StatusCodes.Status403Forbidden : Key.StatusOfMisfit);
    }

    /// <summary>The status for a value of a look-up's member that does not fit.</summary>
    public int StatusOfMisfit(string member) =>
        (Arguments.GetValueOrDefault(member) ?? Arguments.GetValueOrDefault(member.Split('.')[^1]))?.StatusOfMisfit
        ?? StatusCodes.Status400BadRequest;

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

    /// <summary>Runs reflection or System.Text.Json on the types of a method or event, and names that in the error.</summary>
    public T Describe<T>(string user, Func<T> describe)
    {
        try
        {
            return describe();
        }
        catch (Exception error) when (error is InvalidOperationException or NotSupportedException)
        {
            throw new InvalidOperationException($"MapDike cannot serve {Type.Name}: a type of {user} is invalid. {error.Message}", error);
        }
    }

    /// <summary>Returns the metadata, if System.Text.Json can handle all its values.</summary>
    public JsonTypeInfo? Checked(JsonForms forms, string user, Func<JsonTypeInfo?> find)
    {
        JsonTypeInfo? root = Describe(user, find);
        foreach ((Type type, string fault) in Describe(user, () => root is null ? [] : FormAudit.FaultsOf(forms, root).ToArray()))
        {
            _api.RefuseUnlessSuppressed(this, type.Name, $"{user} uses {TypeNames.Of(type)}, which {fault}");
        }

        return root;
    }

    /// <summary>Call it after all routes are made, so that one error lists all types.</summary>
    public void RequireMetadata()
    {
        string[] missing = [.. Input.Missing.Union(Output.Missing).Select(type => $"[JsonSerializable(typeof({TypeNames.Of(type)}))]").Order()];
        Require(
            missing.Length == 0,
            "System.Text.Json has no metadata for its types, because the app is trimmed or has turned reflection off. "
            + $"Add {string.Join(' ', missing)} to a JsonSerializerContext, and put that into the TypeInfoResolverChain of ConfigureHttpJsonOptions");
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
