using Dike.Node;
using Dike.Testing.Tests.Cli;
using Dike.Testing.Tests.Reads;

#pragma warning disable xUnit1051 // The client's timeout bounds every call.

namespace Dike.Cli.Tests.Access;

public sealed class ManyKeysAccessTests(KioskNode secured) : IClassFixture<KioskNode>
{
    [Fact]
    public async Task HostsRule_JudgesEachKey()
    {
        await secured.RestartAsync(machines => machines.Add<Kiosk>().Add<Author>(ring => ring.Partitions = 1));
        await secured.Client.Author("a").RenameAsync("ann");
        await using DikeClient shop = await secured.ConnectAsync("shop");

        Assert.Equal(2, (await shop.AuthorPartitions().Keys(["a", "b"]).GreetAsync("Hi")).Count);
        AccessRequest[] judged = [.. secured.Judged.Where(request => request is { Caller: "shop", Machine: nameof(Author) })];
        Assert.Equal(["Greet a", "Greet b"], judged.Select(request => $"{request.Method} {request.Key}{request.Prefix}").Distinct());
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.AuthorPartitions().Keys(["a", "secret"]).GreetAsync("Hi"));
    }
}
