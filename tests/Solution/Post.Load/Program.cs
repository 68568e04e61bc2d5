using System.Globalization;
using Dike;
using Post;

if (args is not [("fill" or "check") and var verb, var nodes, ..] || !int.TryParse(args.ElementAtOrDefault(2) ?? "200000", out int count))
{
    Console.Error.WriteLine("Usage: Post.Load fill|check HOST:PORT,... [INVOICES]");
    return 2;
}

(string Tenant, string Key, Sale Sale)[] sales = [.. Sales.Draw(count)];
await using var dike = await DikeClient.ConnectAsync(nodes.Split(','), new DikeClientOptions { Timeout = TimeSpan.FromMinutes(1) });
if (verb == "fill")
{
    await Parallel.ForEachAsync(
        sales,
        new ParallelOptions { MaxDegreeOfParallelism = 128 },
        async (one, cancellation) => await dike.Invoice(one.Key).IssueAsync(one.Tenant, one.Sale, cancellation));
}

int wrong = 0;
foreach (IGrouping<string, Sale> buyer in sales.GroupBy(one => one.Sale.Buyer, one => one.Sale))
{
    decimal expected = buyer.SelectMany(sale => sale.Charges).Sum(charge => charge.Count * charge.Price);
    Compare($"The ledger of {buyer.Key}", expected, await dike.Ledger(buyer.Key).OwedAsync());
    Compare($"The open invoices of {buyer.Key}", expected, await dike.Ledger(buyer.Key).SumOpenAsync());
}

foreach ((string tenant, int invoices) in sales.CountBy(one => one.Tenant))
{
    Compare($"The last number of {tenant}", invoices, await dike.Series(tenant).LastAsync());
}

Console.WriteLine($"{count} invoices, {wrong} wrong values");
return wrong == 0 ? 0 : 1;

void Compare(string subject, decimal expected, decimal found)
{
    if (expected != found)
    {
        wrong++;
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{subject}: {found} in place of {expected}"));
    }
}
