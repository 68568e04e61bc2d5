using System.Text;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Pairs;

/// <summary>One feature's use of the harbour. It begins, leaves work unfinished, and returns how to end it.</summary>
internal delegate Task<Func<Task>> Feature(Harbour harbour);

/// <summary>The rows and columns of the table of pairs. A new feature adds itself to <see cref="All"/>.</summary>
internal static class Features
{
    public static readonly Dictionary<string, Feature> All = new()
    {
        ["unique values"] = UniqueValuesAsync,
        ["indexes"] = IndexesAsync,
        ["workflows"] = WorkflowsAsync,
        ["transactions"] = TransactionsAsync,
        ["timers"] = TimersAsync,
        ["expiry"] = ExpiryAsync,
        ["erasure"] = ErasureAsync,
        ["import"] = ImportAsync,
        ["splits"] = SplitAsync,
        ["deploys"] = DeployAsync,
        ["restores"] = RestoreAsync,
        ["procedures"] = ProceduresAsync,
    };

    /// <summary>Asks for taken names, and frees one that another key takes at the end.</summary>
    private static async Task<Func<Task>> UniqueValuesAsync(Harbour harbour)
    {
        await harbour.RenameAsync(Harbour.WishesOf("u"));
        await harbour.RenameAsync([("k01", "")]);
        return () => harbour.RenameAsync(Harbour.WishesOf("v"));
    }

    /// <summary>Keeps a cursor, and at the end reads on and changes each key in a loop over the index.</summary>
    private static async Task<Func<Task>> IndexesAsync(Harbour harbour)
    {
        IDikeClient first = harbour.Dike;
        var page = await first.BerthPartitions().ByName().ReadAsync().ToKeyPageAsync(limit: 3);
        (string lastKey, _) = page.Items[^1];
        string last = $"{harbour.Model.NameOf(lastKey)} {lastKey}";
        return async () =>
        {
            // A restored cluster is another cluster.
            if (harbour.Dike == first)
            {
                var rest = await first.BerthPartitions().ByName().ReadAsync().ToKeyPageAsync(limit: 20, cursor: page.NextCursor);
                Assert.Equal(
                    harbour.Model.ByName.Where(key => string.CompareOrdinal($"{harbour.Model.NameOf(key)} {key}", last) > 0),
                    rest.Items.Select(item => item.Key));
            }

            (string[] expected, List<string> met) = ([.. harbour.Model.ByName], []);
            await foreach (string key in harbour.Dike.BerthPartitions().ByName().KeysAsync())
            {
                met.Add(key);
                await harbour.RenameAsync([(key, $"z{key}")]);
            }

            Assert.Equal(expected, met);
        };
    }

    /// <summary>Leaves instances asleep, which then ask for names.</summary>
    private static async Task<Func<Task>> WorkflowsAsync(Harbour harbour)
    {
        foreach ((string key, string name) in Harbour.WishesOf("w"))
        {
            await harbour.Dike.Renaming(key).StartRunAsync(name);
            harbour.Model.StartWorkflow(key, name);
        }

        return () => harbour.AdvanceAsync(hours: 3);
    }

    /// <summary>Swaps names, and is refused whole for a taken one. At the end it repeats the swap with its idempotency key.</summary>
    private static async Task<Func<Task>> TransactionsAsync(Harbour harbour)
    {
        (string second, string third) = (harbour.Model.NameOf("k02"), harbour.Model.NameOf("k03"));
        await SwapAsync();
        harbour.Model.Swap("k02", "k03");
        return async () =>
        {
            await SwapAsync();
            await harbour.RenameAsync([("k11", "held")]);
            Assert.Equal(HarbourModel.Taken, await Harbour.CodeOfAsync(harbour.Dike.TransactAsync(transaction =>
            {
                transaction.Berth("k04").Rename("free");
                transaction.Berth("k06").Rename("held");
            })));
        };

        Task SwapAsync() => harbour.Dike.TransactAsync(
            transaction =>
            {
                transaction.Berth("k02").Rename(third);
                transaction.Berth("k03").Rename(second);
            },
            new() { IdempotencyKey = "swap" });
    }

    /// <summary>Swaps names, and sets timers whose procedures ask for names. At the end it swaps two others.</summary>
    private static async Task<Func<Task>> ProceduresAsync(Harbour harbour)
    {
        await SwapAsync("k05", "k08");
        foreach ((string key, string name) in Harbour.WishesOf("p"))
        {
            var delay = TimeSpan.FromMinutes(140);
            await harbour.Dike.Pilot("pilot").RenameAfterAsync(key, name, delay);
            harbour.Model.SetPilotTimer(key, name, delay);
        }

        return async () =>
        {
            await harbour.AdvanceAsync(hours: 3);
            await SwapAsync("k01", "k11");
        };

        async Task SwapAsync(string one, string other)
        {
            harbour.Model.Swap(one, other);
            Assert.Equal(harbour.Model.ByName, await harbour.Dike.Pilot("pilot").SwapAsync(one, other));
        }
    }

    /// <summary>Sets timers that ask for names. Some are due only after their keys would expire.</summary>
    private static async Task<Func<Task>> TimersAsync(Harbour harbour)
    {
        foreach ((int index, (string key, string name)) in Harbour.WishesOf("t").Index())
        {
            var delay = TimeSpan.FromMinutes(index < 4 ? 130 : 730);
            await harbour.Dike.Berth(key).RenameAfterAsync(name, delay);
            harbour.Model.SetTimer(key, name, delay);
        }

        return () => harbour.AdvanceAsync(hours: 3);
    }

    /// <summary>Lets the keys grow idle, and renews some. The others expire at the end.</summary>
    private static async Task<Func<Task>> ExpiryAsync(Harbour harbour)
    {
        await harbour.AdvanceAsync(hours: 1);
        await harbour.RenameAsync(Harbour.Keys[6..].Select(key => (key, harbour.Model.NameOf(key))));
        return () => harbour.AdvanceAsync(hours: 10);
    }

    /// <summary>Erases keys that hold names and keys that wait for them, and purges at the end.</summary>
    private static async Task<Func<Task>> ErasureAsync(Harbour harbour)
    {
        foreach (string key in (string[])["k01", "k02", "k08"])
        {
            bool owes = harbour.Model.Owes(key);
            if (owes)
            {
                var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => harbour.Dike.Berth(key).LeaveAsync(dropWork: false));
                Assert.Equal("owed-work", refusal.RejectionCode);
            }

            await harbour.Dike.Berth(key).LeaveAsync(dropWork: owes);
            harbour.Model.Erase(key);
        }

        return async () =>
        {
            if (harbour.Model.HasPilotLetter)
            {
                DikeException refusal = await Assert.ThrowsAnyAsync<DikeException>(() => harbour.Dike.Admin.PurgeAsync());
                Assert.Contains("A dead letter runs a procedure", refusal.Message, StringComparison.Ordinal);
                await harbour.Dike.Admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.DeadLetters) { Ring = nameof(Pilot) });
            }

            if (!harbour.IsHalfDeployed)
            {
                await harbour.Dike.Admin.PurgeAsync(TimeSpan.FromMinutes(2));
                return;
            }

            // The node with the next build cannot replace its files yet.
            var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => harbour.Dike.Admin.PurgeAsync(TimeSpan.FromSeconds(5)));
            Assert.Matches("purge is not complete.*(deploy|build)", error.Message);
        };
    }

    /// <summary>Imports names, of which some are taken. The repeat at the end applies nothing twice.</summary>
    private static async Task<Func<Task>> ImportAsync(Harbour harbour)
    {
        IDikeClient first = harbour.Dike;
        (string Key, string Name)[] wishes = [.. Harbour.WishesOf("i")];
        int free = wishes.Count(wish => harbour.Model.Rename(wish.Key, wish.Name));
        DikeImportResult result = await RunAsync();
        Assert.Equal((free, wishes.Length - free), (result.Applied, result.Rejected));
        return async () =>
        {
            // The journal belongs to the first cluster.
            if (harbour.Dike == first)
            {
                Assert.Equal(wishes.Length, (await RunAsync()).DoneEarlier);
            }
        };

        async Task<DikeImportResult> RunAsync()
        {
            using var rows = new MemoryStream(Encoding.UTF8.GetBytes("key,name\n" + string.Concat(wishes.Select(row => $"{row.Key},{row.Name}\n"))));
            var options = new DikeImportOptions { Ring = "Berth", Command = "Rename", JournalDirectory = harbour.Folder, NewJournal = true };
            return await DikeImport.RunAsync(harbour.Dike, rows, options);
        }
    }

    /// <summary>Splits the berths while the other feature acts, and at the end the claims and the workflows.</summary>
    private static async Task<Func<Task>> SplitAsync(Harbour harbour)
    {
        await harbour.BalanceAsync();
        harbour.Running = SplitRingAsync("Berth");
        return async () =>
        {
            await harbour.Running;
            foreach (string ring in (string[])["dike.unique", "Renaming"])
            {
                await harbour.BalanceAsync();
                await SplitRingAsync(ring);
            }
        };

        async Task SplitRingAsync(string ring)
        {
            string? refusal = await Harbour.CodeOfAsync(harbour.Dike.Admin.Cluster.SplitRingAsync(ring, 8));
            if (harbour.HasPilot && ring != "Renaming")
            {
                Assert.NotNull(refusal);
                return;
            }

            Assert.True(refusal is null || (harbour.HasNextBuild && refusal is "split-cancelled" or "busy"), refusal);
        }
    }

    /// <summary>Leaves one node with the next build, and at the end upgrades the others.</summary>
    private static async Task<Func<Task>> DeployAsync(Harbour harbour)
    {
        await harbour.UpgradeAsync(harbour.Cluster.Nodes[0]);
        harbour.IsHalfDeployed = true;
        return async () =>
        {
            foreach (DikeTestNode node in harbour.Cluster.Nodes.Skip(1))
            {
                await harbour.UpgradeAsync(node);
            }

            harbour.IsHalfDeployed = false;
            Assert.NotNull(await harbour.Dike.NextBerth("k00").FormerNameAsync());
        };
    }

    /// <summary>Moves to a new cluster, and at the end to another one.</summary>
    private static async Task<Func<Task>> RestoreAsync(Harbour harbour)
    {
        await harbour.RestoreAsync();
        return harbour.RestoreAsync;
    }
}
