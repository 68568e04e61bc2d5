using Dike.AspNetCore.Api;

namespace Dike;

/// <summary>Names what <c>MapDike</c> serves. Nothing else can be reached.</summary>
public sealed class DikeApiBuilder
{
    private readonly List<Func<ApiMachine, IEnumerable<ApiRoute>>> _routes = [];
    private readonly Dictionary<string, string> _arguments = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, string?> _keyArguments = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _anyValues = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _suppressed = new(StringComparer.OrdinalIgnoreCase);

    internal DikeApiBuilder()
    {
    }

    /// <summary>The largest body of a command, from 2 bytes to 16 MiB. A larger one gets status 413. Default: 256 KiB.</summary>
    public int MaxBodyBytes { get; set; } = 256 << 10;

    /// <summary>The ring, timeouts, consistency and idempotency retention of all calls. It must have no command id and no idempotency key.</summary>
    public DikeCallOptions? CallOptions { get; set; }

    /// <summary>The most JSON values, names and brackets in a body. One with more gets status 413. Default: 1,000,000.</summary>
    public int MaxBodyTokens { get; set; } = 1_000_000;

    /// <summary>The key of a keyed <see cref="IDikeClient"/>, or null for the default client.</summary>
    public string? ClientName { get; set; }

    /// <summary>Null unless look-ups take an offset.</summary>
    internal int? MaxOffset { get; private set; }

    internal string? KeyTemplate { get; private set; }

    internal IReadOnlyDictionary<string, string> ArgumentTemplates => _arguments;

    internal bool AllowsAllKeys { get; private set; }

    /// <summary>
    /// Builds the machine's key from each request, as in <c>{tenant}:{key}</c>. A placeholder is a route parameter, <c>{user:id}</c>,
    /// <c>{user:name}</c> or <c>{claim:TYPE}</c>. <c>{key}</c> is the key in the URL. Without it, the routes have no such segment.
    /// </summary>
    /// <param name="template">Literals and placeholders. A value that contains the character after its placeholder is refused.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder KeyFrom(string template)
    {
        ArgumentNullException.ThrowIfNull(template);
        KeyTemplate = template;
        return this;
    }

    /// <summary>Fills an argument of the exposed methods, or fixes a member of an exposed index. The caller can no longer send it.</summary>
    /// <param name="name">The name of the parameter or member.</param>
    /// <param name="template">As for <see cref="KeyFrom"/>, such as <c>{user:id}</c>.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder ArgumentFrom(string name, string template)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(template);
        _arguments[name.TrimStart('_')] = template;
        return this;
    }

    /// <summary>
    /// Says that an argument names keys of the caller's own tenant. The route builds each as it builds its own key, so the method gets
    /// <c>acme:17</c> if Acme sends <c>17</c>. Null stays null, and results keep their whole keys.
    /// </summary>
    /// <param name="name">
    /// A parameter, or a part such as <c>lines.product</c> or, in a dictionary, <c>counts.key</c>. It covers all strings inside, unless a longer
    /// name says otherwise.
    /// </param>
    /// <param name="template">It ends with <c>{key}</c>, which is what the caller sends. Default: that of <see cref="KeyFrom"/>.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder KeyArgument(string name, string? template = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        _keyArguments[name] = template;
        return this;
    }

    /// <summary>
    /// Says that arguments are no keys, or that they may name any tenant's key. With <see cref="KeyFrom"/>, the app starts only after you have
    /// decided about each argument of a procedure, and of a machine that sends to other keys.
    /// </summary>
    /// <param name="names">As for <see cref="KeyArgument"/>.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder AllowAnyValue(params string[] names)
    {
        ArgumentNullException.ThrowIfNull(names);
        Array.ForEach(names, name => ArgumentException.ThrowIfNullOrEmpty(name, nameof(names)));
        _anyValues.UnionWith(names);
        return this;
    }

    /// <summary>
    /// Says that every caller who passes the policy may reach every key that <see cref="KeyFrom"/> allows. The app then starts with a plain
    /// <c>RequireAuthorization()</c>, and with a policy of your own on routes that count keys.
    /// </summary>
    /// <returns>This builder.</returns>
    public DikeApiBuilder AllowAllKeys()
    {
        AllowsAllKeys = true;
        return this;
    }

    /// <summary>Accepts one thing that would keep the app from starting, such as a route parameter that nothing uses.</summary>
    /// <param name="name">The name that the refusal gives, such as <c>version</c> or <c>Compare</c>.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder SuppressWarning(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        _suppressed.Add(name);
        return this;
    }

    /// <summary>Serves commands as <c>POST {key}/method-name</c>, and queries and their watches as <c>GET</c>.</summary>
    /// <param name="methods">Names in C# or on the wire. Overloads go by their wire names, but a workflow's <c>Signal</c> means all signals.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder Expose(params string[] methods)
    {
        ArgumentNullException.ThrowIfNull(methods);
        return Add(machine => methods.SelectMany(machine.Find).Select(method => new CallRoute(machine, method)));
    }

    /// <summary>
    /// Serves queries on many keys at once, as <c>GET method-name?key=a&amp;key=b</c>. <see cref="KeyFrom"/> applies to each key. The policy runs
    /// once with an empty route value <c>key</c>, and then once for each key.
    /// </summary>
    /// <param name="queries">Names in C# or on the wire.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder ExposeKeys(params string[] queries)
    {
        ArgumentNullException.ThrowIfNull(queries);
        return Add(machine => queries.SelectMany(machine.Find).Select(query => new KeysRoute(machine, query)));
    }

    /// <summary>
    /// Serves the look-up of a <see cref="DikeUniqueAttribute"/>, as <c>GET owner-of-email?email=a@example.org</c>. The policy runs with an
    /// empty route value <c>key</c>, and then with the owner's. An owner that it refuses counts as none.
    /// </summary>
    /// <param name="rule">The name in the attribute.</param>
    /// <param name="query">A query whose result comes with the key.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder ExposeUnique(string rule, string? query = null)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return Add(machine => [new OwnerRoute(machine, rule, query)]);
    }

    /// <summary>Serves all events of a key as server-sent events, at <c>GET {key}/events</c>.</summary>
    /// <returns>This builder.</returns>
    public DikeApiBuilder ExposeEvents() => Add(machine => [new EventsRoute(machine)]);

    /// <summary>Lists the keys that the policy admits page by page, at the prefix itself.</summary>
    /// <param name="query">The query whose result comes with each key, or null for the keys alone.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder ExposePages(string? query = null) => Add(machine => [new PageRoute(machine, query, null)]);

    /// <summary>Looks up the keys that the policy admits page by page, at <c>GET index-name</c>.</summary>
    /// <param name="index">The name of a <see cref="StateIndexAttribute"/>.</param>
    /// <param name="query">The query whose result comes with each key, or null for the keys alone.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder ExposeIndex(string index, string? query = null)
    {
        ArgumentNullException.ThrowIfNull(index);
        return Add(machine => [new PageRoute(machine, query, new IndexFilter(machine, index), MaxOffset)]);
    }

    /// <summary>Lists the distinct values of an indexed member with the numbers of their keys, at <c>GET index-name/distinct-member</c>.</summary>
    /// <param name="index">The name of a <see cref="StateIndexAttribute"/>.</param>
    /// <param name="member">The member as a URL names it, such as <c>tags</c>. A request needs values for all members before it.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder ExposeDistinct(string index, string member)
    {
        ArgumentNullException.ThrowIfNull(index);
        ArgumentNullException.ThrowIfNull(member);
        return Add(machine => [new PageRoute(machine, null, new IndexFilter(machine, index, member))]);
    }

    /// <summary>
    /// Lets the routes of <see cref="ExposeIndex"/> take <c>offset</c> and <c>withCount</c>. Both include the keys whose query rejects, so
    /// callers learn how many of those there are.
    /// </summary>
    /// <param name="maxOffset">The largest offset. A request with a larger one gets status 400.</param>
    /// <returns>This builder.</returns>
    public DikeApiBuilder AllowOffsets(int maxOffset = 100_000)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(maxOffset);
        MaxOffset = maxOffset;
        return this;
    }

    internal bool Suppresses(string subject) => _suppressed.Contains(subject);

    internal void RefuseUnlessSuppressed(ApiMachine machine, string subject, string problem) =>
        machine.Require(Suppresses(subject), $"{problem}. If it is intended, call SuppressWarning(\"{subject}\")");

    /// <summary>The prefix of each <see cref="KeyArgument"/>, and null for each name of <see cref="AllowAnyValue"/>.</summary>
    internal Dictionary<string, RequestTemplate?> KeyPrefixesFor(ApiMachine machine)
    {
        machine.RequireDistinct(_anyValues.Concat(_keyArguments.Keys), "decisions. Keep either KeyArgument or AllowAnyValue");
        Dictionary<string, RequestTemplate?> prefixes = _anyValues.ToDictionary(name => name, RequestTemplate? (_) => null);
        foreach ((string name, string? own) in _keyArguments)
        {
            string text = own ?? KeyTemplate ?? "{key}";
            machine.Require(
                new RequestTemplate(machine, text) is { EndsWithKey: true, Sources.Length: > 1 },
                $"KeyArgument cannot confine '{name}' by the template '{text}'. Give it one that has the tenant and ends with {{key}}, "
                + "such as \"{user:id}:{key}\"");
            prefixes[name] = new RequestTemplate(machine, text[..^"{key}".Length]);
        }

        return prefixes;
    }

    internal ApiRoute[] Build(ApiMachine machine)
    {
        ApiRoute[] routes = [.. _routes.SelectMany(make => make(machine))];
        machine.RequireMetadata();
        machine.Require(routes.Length > 0, "nothing is exposed. Call Expose with the names of methods");
        machine.Require(MaxBodyBytes is >= 2 and <= 16 << 20, "MaxBodyBytes must be from 2 bytes to 16 MiB");
        machine.Require(MaxBodyTokens > 0, "MaxBodyTokens must be 1 or more");
        machine.Require(
            MaxOffset is null || routes.Any(route => route is PageRoute { MaxOffset: not null }), "AllowOffsets has no look-up. Call ExposeIndex");
        foreach ((string name, RequestTemplate template) in machine.Arguments)
        {
            machine.Require(
                routes.Any(route => route.Templates.Contains(template)),
                $"ArgumentFrom names '{name}', which is no parameter of an exposed method and no member of an exposed index");
        }

        foreach (string name in machine.KeyPrefixes.Keys)
        {
            machine.Require(
                routes.Any(route => route.Method?.Keys.Has(name) == true),
                $"KeyArgument or AllowAnyValue names '{name}', which is no argument of an exposed method and no part of one");
        }

        machine.Require(
            CallOptions is null or { CommandId: null, IdempotencyKey: null },
            "all requests would share the id in CallOptions. Remove it, and let callers send the header Idempotency-Key");
        string? tooShort = Client.CallRetention.FindFault(CallOptions?.IdempotencyRetention, CallOptions?.Timeout ?? CallOptions?.MaxWait ?? default);
        machine.Require(tooShort is null, tooShort!);
        if (CallOptions?.IdempotencyRetention is { } asked && machine.LongestRetention is { } most)
        {
            machine.Require(
                asked <= most,
                $"IdempotencyRetention is {asked}, but the node keeps idempotency keys for at most {most}. "
                + "Choose a shorter time, or raise Dike:Limits:IdempotencyRetention on all nodes");
        }

        machine.RequireDistinct(routes.Select(route => $"{route.Verb} {route.Pattern}"), "routes. Expose one of them under another prefix");
        return routes;
    }

    private DikeApiBuilder Add(Func<ApiMachine, IEnumerable<ApiRoute>> routes)
    {
        _routes.Add(routes);
        return this;
    }
}
