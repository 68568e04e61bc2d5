using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Shop;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.AddDike(dike => dike
    .AddRing<Tenant>()
    .AddRing<Invoice>()
    .AddRing<Product>()
    .AddRing<Order>()
    .AddRing<Session>()
    .AddUniqueValues());
builder.Services.AddDikeProblemDetails(options => options.IncludeCommandId = false);
builder.Services.AddValidation().AddOpenApi().AddDikeOpenApi();
builder.Services.AddSingleton<IPayments, DemoProviders>().AddSingleton<ICarrier, DemoProviders>().AddSingleton<IMailer, DemoProviders>();
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, SessionAuthentication>("session", null);
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("staff", policy => policy.RequireAssertion(call => builder.Environment.IsDevelopment() || call.User.IsInRole("staff")))
    .AddPolicy("owner", policy => policy.RequireAssertion(call => call.Resource is HttpContext http && OwnerOf(http) == call.User.Identity?.Name));

WebApplication app = builder.Build();
app.UseFileServer();
app.MapOpenApi();
app.MapDike<Product>("/products", api => api.ExposePages(nameof(Product.Read))).AllowAnonymous();

app.MapPost("/account/sign-up", AccountRoutes.SignUpAsync);
app.MapPost("/account/mail-code", AccountRoutes.MailCodeAsync);
app.MapPost("/account/sign-in", AccountRoutes.SignIn);
app.MapGet("/account", (ClaimsPrincipal user) => new { Tenant = user.Identity!.Name }).RequireAuthorization();
app.MapDelete("/account", AccountRoutes.EraseAsync).RequireAuthorization();

RouteGroupBuilder own = app.MapGroup("").RequireAuthorization("owner");
own.MapDike<Tenant>("/tenants", api => api.Expose(nameof(Tenant.Read)));
own.MapDike<Order>("/tenants/{tenant}/orders", api => api.ExposeIndex("ByTenant", nameof(Order.Read)));
own.MapDike<Order>("/orders", api => api.Expose(nameof(Order.Place), nameof(Order.Read), nameof(Order.Cancel)));

RouteGroupBuilder staff = app.MapGroup("/staff").RequireAuthorization("staff");
staff.MapDike<Order>("/orders", api => api.Expose(nameof(Order.Signal)).ExposeIndex("ByStatus", nameof(Order.Read)));
staff.MapDike<Invoice>("/invoices", api => api.Expose(nameof(Invoice.Signal), nameof(Invoice.Status)));
app.MapDikeDashboard("/dike").RequireAuthorization("staff");

app.Run();

static string OwnerOf(HttpContext http) => (string?)http.GetRouteValue("tenant") ?? Order.TenantOf((string)http.GetRouteValue("key")!);
