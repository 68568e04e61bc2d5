using System.Net;
using System.Net.Http.Json;
using Dike.Testing;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace DikeNamespace.Tests;

public sealed class CounterTests
{
    [Fact]
    public void Add_RejectsANegativeNumber()
    {
        var counter = new Counter();

        Assert.Equal("negative", counter.Add(-1).Code);
        Assert.Equal(0, counter.Read());
    }

    [Fact]
    public async Task Count_SurvivesACrashOfTheLeader()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Counter>(nodes: 3);
        ICounter counter = cluster.Client.Counter("home");
        await counter.AddAsync(15);

        await cluster.LeaderOf<Counter>("home").KillAsync();

        Assert.Equal(16, await counter.AddAsync(1));
    }

    [Fact]
    public async Task Api_AddsAndRejects()
    {
        await using var cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddRing<Counter>());
        await using var app = new WebApplicationFactory<Program>()
            .WithWebHostBuilder(host => host.ConfigureTestServices(services => services.UseDikeTestCluster(cluster)));
        using HttpClient http = app.CreateClient();

        using HttpResponseMessage added = await http.PostAsJsonAsync("/counters/home/add", new { n = 3 });
        using HttpResponseMessage rejected = await http.PostAsJsonAsync("/counters/home/add", new { n = -1 });

        Assert.Equal(HttpStatusCode.OK, added.StatusCode);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, rejected.StatusCode);
        Assert.Equal("3", await http.GetFromJsonAsync<string>("/counters/home/read"));
    }
}
