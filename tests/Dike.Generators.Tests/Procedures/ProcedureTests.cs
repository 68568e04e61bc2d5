using System.Reflection;
using Dike.Client;
using Dike.Generators.Tests.Consumers;
using Dike.Wire;

namespace Dike.Generators.Tests.Procedures;

/// <summary>The generated side of procedures, on a fake of the node.</summary>
public sealed class ProcedureTests
{
    private const string Shop = """
        public sealed record Line(string Product, List<int> Counts);

        [StateMachine("product"), StateIndex("ByShelf", nameof(_shelf), nameof(_left)), DikeUnique("Code", nameof(_code))]
        public partial class Product
        {
            private int _left = 10, _shelf;
            private string _code = "";
            private List<int> _kept = [];

            [Command("take", Internal = true)] private Reply<int> Reserve(int count = 1) => _left -= count;
            [Command] public void Name(string code, int shelf, CommandContext context) => (_code, _shelf) = (code, shelf);
            [Command] public void Keep(Line line) => _kept = line.Counts;
            [Query] public List<int> Kept() => _kept;
            [Query] public int Left() => _left;
        }

        static class Helpers
        {
            public static int Total(this IEnumerable<ProcedureTarget<Product>> products) => products.Sum(product => product.Left());

            public static void Require(ProcedureContext call, string key)
            {
                if (!call.Product(key).Exists) call.Reject("unknown", $"{key} costs {1.5}");
            }
        }

        [StateMachine(ExpireAfter = "1d")]
        public partial class Order
        {
            private int _sum;

            [Command(Creates = true)] public void Begin(int sum) => _sum = sum;

            [Procedure] private static int Place(int count, ProcedureContext call)
            {
                int left = call.Product("a").Reserve(count) + call.Product("a").Reserve();
                call.Order(call.Key).Begin(left);
                return left;
            }

            [Procedure] private static int Alias(ProcedureContext call)
            {
                var line = new Line("a", [1]);
                call.Product("a").Keep(line);
                line.Counts.Add(2);
                call.Product("a").Kept().Add(3);
                return call.Product("a").Kept().Count;
            }

            [Procedure] private static Reply Refuse(ProcedureContext call) => Reply.Reject("no");

            [Procedure] private static void Check(ProcedureContext call) => Helpers.Require(call, "a");

            [Procedure(ReadOnly = true)] private static int Stock(ProcedureContext call) => new[] { "a", call.Key }.Select(call.Product).Total();

            [Procedure(ReadOnly = true)] private static int Write(ProcedureContext call) => call.Product("a").Reserve();

            [Procedure] private static int Hidden(ProcedureContext call) => Unseen(call);

            private static int Unseen(object call) => ((ProcedureContext)call).Product("a").Left();

            [Procedure] private static void EmptyKey(ProcedureContext call) => call.Product("").Left();

            [Procedure] private static int Find(ProcedureContext call) =>
                call.ProductPartitions().ByShelf(3).After(1).UpTo(7).Descending().Take(4).Count
                + (int)call.ProductPartitions().ByShelf([1, 2]).Count() + call.ProductPartitions().ByShelf(1, 2).FirstOrDefault()!.Length;

            [Procedure] private static int Owner(ProcedureContext call)
            {
                call.Product("four").Name("x", 1);
                return call.ProductPartitions().OwnerOfCode("x")!.Length + (call.ProductPartitions().OwnerOfCode(null)?.Length ?? 0);
            }
        }
        """;

    private static readonly Lazy<Assembly> Built = new(() => Consumer.Hashed("", Shop).Load());

    private readonly FakeHost _host = FakeHost.Of(Built.Value);

    [Fact]
    public void A_procedure_uses_the_results_of_commands_of_other_classes()
    {
        Assert.Equal(7 + 6, _host.Run("Order", "Place", 3));
        Assert.Equal(["product(a).take", "product(a).take", "Order(own).Begin"], _host.Calls);
    }

    [Fact]
    public void Arguments_and_results_are_copies() => Assert.Equal(1, _host.Run("Order", "Alias"));

    [Fact]
    public void A_procedure_rejects_by_its_reply()
    {
        Assert.Null(_host.Run("Order", "Refuse"));
        Assert.Equal("no", _host.Rejection);
    }

    [Fact]
    public void A_helper_rejects_a_missing_key()
    {
        _host.Run("Order", "Place", 1);
        _host.Run("Order", "Check");
        Assert.Null(_host.Rejection);

        var empty = FakeHost.Of(Built.Value);
        Assert.Throws<ProcedureEndedException>(() => empty.Run("Order", "Check"));
        Assert.Equal("unknown: a costs 1.5", empty.Rejection);
    }

    [Fact]
    public void A_read_only_procedure_reads_many_keys() => Assert.Equal(20, _host.Run("Order", "Stock"));

    [Theory]
    [InlineData("Write", "is read-only, so it cannot call the command product.take")]
    [InlineData("Hidden", "uses product.Left, which its contract does not list")]
    [InlineData("EmptyKey", "A key must not be empty")]
    public void A_wrong_call_does_not_reach_the_node(string procedure, string words)
    {
        Assert.Contains(words, Assert.ThrowsAny<Exception>(() => _host.Run("Order", procedure)).Message, StringComparison.Ordinal);
        Assert.Empty(_host.Calls);
    }

    [Fact]
    public void A_look_up_asks_for_the_range_that_a_client_would()
    {
        Assert.Equal(4 + 100 + "found".Length, _host.Run("Order", "Find"));

        IndexDefinition index = _host.ContractOf("product").Indexes[0];
        IndexRange bounded = new IndexQuery(index, [3]).Bound(1, isUpper: false, isIncluded: false).Bound(7, isUpper: true, isIncluded: true).Range;
        Assert.Equal(bounded.First, _host.Ranges[0].First);
        Assert.Equal(bounded.End, _host.Ranges[0].End);
        Assert.Equal([true, false, false], _host.Ranges.Select(range => range.IsDescending));
        Assert.Equal(2, _host.Ranges[1].Selection!.Choice!.Values.Length);
    }

    [Fact]
    public void A_procedure_finds_the_owner_of_a_unique_value() => Assert.Equal("four".Length, _host.Run("Order", "Owner"));

    [Theory]
    [InlineData("Place", "Order: Begin; product: take")]
    [InlineData("Stock", "product: Left")]
    [InlineData("Check", "product")]
    [InlineData("Find", "product: index ByShelf")]
    [InlineData("Owner", "product: Name, unique Code")]
    [InlineData("Refuse", "")]
    public void The_contract_lists_what_a_procedure_reaches(string procedure, string uses) =>
        Assert.Contains($"# Order procedure {procedure} | {uses}\n", _host.ContractOf("Order").Published, StringComparison.Ordinal);

    [Fact]
    public void To_callers_a_procedure_is_a_command_or_query_that_needs_no_state()
    {
        MachineContract order = _host.ContractOf("Order");
        MethodContract place = order.Methods.Single(method => method.Name == "Place");

        Assert.True(place is { IsProcedure: true, IsQuery: false });
        Assert.False(order.NeedsKey(place.Tag));
        Assert.Contains("Order command Place | ", order.Text, StringComparison.Ordinal);
        Assert.Contains("Order query Stock | ", order.Text, StringComparison.Ordinal);
        Assert.Equal([_host.ContractOf("product")], order.ReachedMachines);
        Assert.Empty(_host.ContractOf("product").Procedures);
    }

    [Fact]
    public void A_read_only_procedure_can_be_neither_watched_nor_scanned() => Assert.Equal(
        ["IOrder.StockAsync"],
        from type in Built.Value.GetTypes()
        where type.IsInterface
        from method in type.GetMethods()
        where method.Name.Contains("Stock", StringComparison.Ordinal)
        select $"{type.Name}.{method.Name}");

    [Fact]
    public void A_project_without_procedures_gets_no_code_for_them()
    {
        string product = Shop[..Shop.IndexOf("static class", StringComparison.Ordinal)];
        Assert.DoesNotContain("Procedure", string.Concat(Consumer.Hashed("", product).Files.Values), StringComparison.Ordinal);
    }
}
