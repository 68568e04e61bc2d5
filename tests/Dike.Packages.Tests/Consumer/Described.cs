using Dike;
using Described;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Configuration["Dike:Node:Listen"] = "127.0.0.1:0";
builder.Configuration["Dike:Node:DataDirectory"] = "node-data";
builder.AddDike(dike => dike.AddStateMachine<Visits>(machine => machine.Partitions = 1));

// Its addresses come with the deployment.
builder.AddDikeClient("billing");
builder.Services.AddOpenApi().AddHostedService<Visitor>();

WebApplication app = builder.Build();
app.MapPost("/visits", (IDikeClient dike) => dike.Visits("home").AddAsync());
app.Run();

namespace Described
{
    [StateMachine]
    internal sealed partial class Visits
    {
        private int _count;

        [Command]
        public int Add() => ++_count;
    }

    internal sealed class Visitor(IDikeClient dike) : BackgroundService
    {
        private readonly IVisits _visits = dike.Visits("home");

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => _visits.AddAsync(stoppingToken);
    }
}
