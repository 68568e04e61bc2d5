using System.Security.Claims;
using Shop;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.AddDike(dike => dike
    .AddRing<Tenant>()
    .AddRing<Invoice>()
    .AddRing<Product>()
    .AddRing<Order>()
    .AddRing<Session>());
builder.Services.AddDikeProblemDetails();
builder.Services.AddValidation().AddOpenApi().AddDikeOpenApi();
builder.Services.AddSingleton<IPayments, DemoProviders>().AddSingleton<ICarrier, DemoProviders>().AddSingleton<IMailer, DemoProviders>();

// Every node accepts the cookie, also while the cluster has no quorum.
builder.Services.AddDataProtection().PersistKeysToDike();
builder.Services.AddAuthentication().AddCookie(cookie =>
{
    cookie.Cookie.SameSite = SameSiteMode.Strict;
    cookie.ExpireTimeSpan = TimeSpan.FromMinutes(30);
    cookie.Events.OnRedirectToLogin = denied => Results.StatusCode(401).ExecuteAsync(denied.HttpContext);
    cookie.Events.OnRedirectToAccessDenied = denied => Results.StatusCode(403).ExecuteAsync(denied.HttpContext);
});
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("staff", policy => policy.RequireAssertion(call => builder.Environment.IsDevelopment() || call.User.IsInRole("staff")));

WebApplication app = builder.Build();
app.UseFileServer();
app.MapOpenApi();
app.MapDike<Product>("/products", api => api.ExposePages(nameof(Product.Read))
    .ExposeIndex("ByTag", nameof(Product.Read)).AllowOffsets().ExposeDistinct("ByTag", "tags")).AllowAnonymous();

app.MapPost("/account/sign-up", AccountRoutes.SignUpAsync);
app.MapPost("/account/mail-code", AccountRoutes.MailCodeAsync);
app.MapPost("/account/sign-in", AccountRoutes.SignInAsync);
app.MapPost("/account/sign-out", AccountRoutes.SignOutAsync);
app.MapGet("/account", (ClaimsPrincipal user) => new { Tenant = user.Identity!.Name }).RequireAuthorization();
app.MapDelete("/account", AccountRoutes.EraseAsync).RequireAuthorization();

// Each key begins with the signed-in tenant, so these routes reach no other tenant's data. All tenants share the products.
RouteGroupBuilder own = app.MapGroup("/my").RequireAuthorization();
own.MapDike<Tenant>("/profile", api => api.KeyFrom("{user:id}").Expose(nameof(Tenant.Read)));
own.MapDike<Order>("/orders", api => api.KeyFrom("{user:id}:{key}").ArgumentFrom("tenant", "{user:id}")
    .AllowAnyValue("product", "count")
    .Expose("Place", nameof(Order.Read), nameof(Order.Withdraw)).ExposeIndex("ByTenant", nameof(Order.Read)));

RouteGroupBuilder staff = app.MapGroup("/staff").RequireAuthorization("staff");
staff.MapDike<Product>("/products", api => api.Expose(nameof(Product.Tag)));
staff.MapDike<Order>("/orders", api => api.Expose(nameof(Order.Decide)).ExposeIndex("ByStatus", nameof(Order.Read)));
staff.MapDike<Invoice>("/tenants/{tenant}/invoices", api => api.KeyFrom("{tenant}:{key}").Expose(nameof(Invoice.Signal), nameof(Invoice.Status)));
app.MapDikeDashboard("/dike").RequireAuthorization("staff").AllowDikeWorkflowActions("staff");

app.Run();
