using System.Security.Claims;
using System.Text.Encodings.Web;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Dike.TestCluster.Tests.Web;

public sealed class IdentityProviderTests
{
    private const string Refused = "users of a and b can have the same id.*user:issuer";
    private const string Five = "{'amount':5}";

    [Fact]
    public async Task Start_IsRefused_IfTwoProvidersCanGiveOneId()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Jar>(nodes: 1);
        AuthorizationPolicy both = new AuthorizationPolicyBuilder("a", "b").RequireAuthenticatedUser().Build();
        (string Expected, Action<IServiceCollection> Register, Action<WebApplication> Map)[] cases =
        [
            (Refused, Bearers, web => Map(web, "{user:id}").RequireAuthorization(both)),
            (Refused, Bearers, web => Map(web, "{user:name}").RequireAuthorization(new AuthorizeAttribute { AuthenticationSchemes = "a, b" })),
            (Refused, ByDefault, web => Map(web, "{claim:sub}").RequireAuthorization()),
            (Refused, Forwarding, web => Map(web, "{user:id}").RequireAuthorization()),
            (Refused, services => Cookie(services, "cookie", "a", "b"), web => Map(web, "{user:id}").RequireAuthorization()),
            (Refused, Bearers, web => Array.ForEach(["a", "b"], one => Map(web.MapGroup(one), "{user:id}").RequireAuthorization(Only(one)))),
            ("started", Bearers, web => Map(web, "{user:id}").RequireAuthorization(Only("a"))),
            ("started", Bearers, web => Map(web, "{user:issuer}|{user:id}").RequireAuthorization(both)),
            ("started", Bearers, web => web.MapDike<Jar>("/me", api => api.KeyFrom("{user:id}").Expose("Read").SuppressWarning("user:issuer"))
                .RequireAuthorization(both)),
            ("started", services => Cookie(services, "cookie", "a"), web => Map(web, "{user:id}").RequireAuthorization()),
            ("started", services => Cookie(services, IdentityConstants.ApplicationScheme, "a", "b"),
                web => Map(web, "{user:id}").RequireAuthorization()),
        ];

        await Assert.AllAsync(cases, async one => Assert.Matches(one.Expected, await AccessTests.TryStartAsync(cluster, one.Map, one.Register)));

        void ByDefault(IServiceCollection services) => Bearers(services.AddAuthorizationBuilder().SetDefaultPolicy(both).Services);

        static void Forwarding(IServiceCollection services) =>
            Bearers(services.AddAuthentication("any").AddPolicyScheme("any", null, _ => { }).Services);

        static AuthorizeAttribute Only(string scheme) => new() { AuthenticationSchemes = scheme };
    }

    [Fact]
    public async Task Start_IsRefused_IfTheOptionsOfOneSchemeShowSeveralIssuers()
    {
        const string Entra = "https://login.example.org";
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Jar>(nodes: 1);
        (string Expected, string Key, Action<TokenOptions> Configure)[] cases =
        [
            ("scheme jwt accepts the issuers a and b.*user:issuer", "{user:id}", one => one.TokenValidationParameters = new(null, ["a", "b"])),
            ("the issuers a and b", "{user:name}", one => one.TokenValidationParameters = new("a", ["b"])),
            ("the tenants of .*/common", "{user:id}", one => one.Authority = $"{Entra}/common/v2.0"),
            ("the tenants of .*/organizations", "{user:id}", one => one.Authority = $"{Entra}/organizations"),
            ("started", "{user:id}", one => one.Authority = $"{Entra}/acme/v2.0"),
            ("started", "{user:id}", one => one.TokenValidationParameters = new("a", ["a"])),
            ("started", "{user:issuer}|{user:id}", one => one.TokenValidationParameters = new(null, ["a", "b"])),
        ];

        await Assert.AllAsync(cases, async one => Assert.Matches(one.Expected, await AccessTests.TryStartAsync(
            cluster,
            web => Map(web, one.Key).RequireAuthorization(),
            services => Begin(services).AddScheme<TokenOptions, TokenHandler>("jwt", one.Configure))));
    }

    [Fact]
    public async Task OneSchemeWithTwoIssuers_SharesNoKey()
    {
        await using PurseApp app = await StartAsync(HeaderSignIn.Register);

        Assert.Equal("200 5", await app.SendAsync("/plain/me/tip", Five, ("Issuer", "https://a")));
        Assert.Matches("^500 .*NotApplied", await app.SendAsync("/plain/me/tip", Five, ("Issuer", "https://b")));
        Assert.Equal("200 5", await app.SendAsync("/issued/me/tip", Five, ("Issuer", "https://a")));
        Assert.Equal("200 5", await app.SendAsync("/issued/me/tip", Five, ("Issuer", "https://b")));
        Assert.Equal("||5", await app.Cluster.Client.Jar("https://b|4711").ReadAsync());
    }

    [Fact]
    public async Task TwoSchemesWithoutIssuers_ShareNoKey_AndNoIdempotencyKey()
    {
        await using PurseApp app = await StartAsync(services => Bearers(services.Configure<AuthenticationOptions>(one => one.DefaultScheme = "a")));
        (string, string) once = ("Idempotency-Key", "1");

        Assert.Equal("200 5", await app.SendAsync("/shared/jar/tip", Five, once, ("Scheme", "a")));
        Assert.Equal("200 10", await app.SendAsync("/shared/jar/tip", Five, once, ("Scheme", "b")));
        Assert.Equal("200 5", await app.SendAsync("/shared/jar/tip", Five, once, ("Scheme", "a")));
        Assert.Equal("200 5", await app.SendAsync("/issued/me/tip", Five, ("Scheme", "a")));
        Assert.Matches("^500 .*NotApplied", await app.SendAsync("/issued/me/tip", Five, ("Scheme", "b")));
    }

    /// <summary>Every caller is the user 4711, of the issuer and scheme in its headers.</summary>
    private static Task<PurseApp> StartAsync(Action<IServiceCollection> register) => JarApp.StartAsync(
        web =>
        {
            web.Use((http, next) =>
            {
                var id = new Claim("sub", "4711", null, http.Request.Headers["Issuer"]);
                http.User = new(new ClaimsIdentity([id], http.Request.Headers["Scheme"].FirstOrDefault() ?? "header"));
                return next(http);
            });
            Map(web.MapGroup("/plain"), "{user:id}").AllowAnonymous();
            Map(web.MapGroup("/issued"), "{user:issuer}|{user:id}")
                .RequireAuthorization(new AuthorizeAttribute { AuthenticationSchemes = SchemesOf(web) }).AllowAnonymous();
            web.MapDike<Jar>("/shared", api => api.Expose("Tip")).AllowAnonymous();
        },
        register);

    private static string SchemesOf(WebApplication web) =>
        string.Join(',', web.Services.GetRequiredService<IOptions<AuthenticationOptions>>().Value.SchemeMap.Keys);

    private static IEndpointConventionBuilder Map(IEndpointRouteBuilder web, string key) =>
        web.MapDike<Jar>("/me", api => api.KeyFrom(key).Expose("Tip"));

    private static void Bearers(IServiceCollection services) => Begin(services).AddBearerToken("a").AddBearerToken("b");

    private static void Cookie(IServiceCollection services, string name, params string[] external)
    {
        AuthenticationBuilder schemes = Begin(services.Configure<AuthenticationOptions>(one => one.DefaultScheme = name)).AddCookie(name);
        Array.ForEach(external, provider => schemes.AddOAuth(provider, _ => { }));
    }

    private static AuthenticationBuilder Begin(IServiceCollection services)
    {
        services.AddDataProtection().DisableAutomaticKeyGeneration().UseEphemeralDataProtectionProvider();
        return services.AddAuthorization().AddAuthentication();
    }

    private sealed record TokenRules(string? ValidIssuer, IEnumerable<string>? ValidIssuers);

    /// <summary>Has the properties of <c>JwtBearerOptions</c> and <c>OpenIdConnectOptions</c> that name issuers.</summary>
    private sealed class TokenOptions : AuthenticationSchemeOptions
    {
        public string? Authority { get; set; }

        public TokenRules TokenValidationParameters { get; set; } = new(null, null);
    }

    private sealed class TokenHandler(IOptionsMonitor<TokenOptions> options, ILoggerFactory logs)
        : AuthenticationHandler<TokenOptions>(options, logs, UrlEncoder.Default)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(AuthenticateResult.NoResult());
    }
}
