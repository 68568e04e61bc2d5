using System.Collections.Immutable;
using Dike;

namespace OrderEntry;

/// <summary>A line as a customer asks for it.</summary>
public sealed record WantedLine(int Item, string Warehouse, int Quantity);

/// <summary>A customer of a district, by last name, or else by number.</summary>
public sealed record CustomerChoice(string? LastName, int Number);

// The five transactions. The key that a caller names is the warehouse.
public sealed partial class Warehouse
{
    /// <summary>An unknown item rejects the call with <c>not-found</c>, which also takes back the number and the earlier lines.</summary>
    [Procedure]
    private static (int Number, decimal Total) NewOrder(int district, int customer, WantedLine[] wanted, ProcedureContext call)
    {
        string site = $"{call.Key}:{district}", buyer = $"{site}:{customer}";
        decimal factor = (1 + call.Warehouse(call.Key).Tax() + call.District(site).Tax()) * (1 - call.Customer(buyer).Discount());
        int number = call.District(site).TakeNumber();
        ImmutableArray<OrderLine> lines = [.. wanted.Select(Supply)];
        call.Order($"{site}:{number}").Place(site, number, buyer, lines);
        return (number, Math.Round(lines.Sum(line => line.Amount) * factor, 2));

        OrderLine Supply(WantedLine line)
        {
            decimal price = call.Item($"{line.Item}").Price();
            string text = call.Stock($"{line.Warehouse}:{line.Item}").Take(line.Quantity, district, isRemote: line.Warehouse != call.Key);
            return new OrderLine(line.Item, line.Warehouse, line.Quantity, line.Quantity * price, text);
        }
    }

    /// <returns>The customer's new balance.</returns>
    [Procedure]
    private static decimal Payment(int district, string homeWarehouse, CustomerChoice who, decimal amount, ProcedureContext call)
    {
        string site = $"{call.Key}:{district}", payer = Find($"{homeWarehouse}:{district}", who, call);
        call.Warehouse(call.Key).Receive(amount);
        call.District(site).Receive(amount);
        call.History($"{call.NewGuid()}").Record(new Receipt(payer, site, call.Time, amount, "Paid at the counter"));
        return call.Customer(payer).Pay(site, amount);
    }

    [Procedure(ReadOnly = true)]
    private static (CustomerView Customer, OrderView? Newest) OrderStatus(int district, CustomerChoice who, ProcedureContext call)
    {
        string customer = Find($"{call.Key}:{district}", who, call);
        string? newest = call.OrderPartitions().ByCustomer(customer).Descending().FirstOrDefault();
        return (call.Customer(customer).Read(), newest is null ? null : call.Order(newest).Read());
    }

    /// <returns>How many orders it has delivered.</returns>
    [Procedure]
    private static int Delivery(int carrier, ProcedureContext call)
    {
        int delivered = 0;
        for (int district = 1; district <= Districts; district++)
        {
            if (call.OrderPartitions().ByDelivery($"{call.Key}:{district}", false).FirstOrDefault() is { } oldest)
            {
                (string customer, decimal amount) = call.Order(oldest).Deliver(carrier);
                call.Customer(customer).Charge(amount);
                delivered++;
            }
        }

        return delivered;
    }

    /// <returns>How many items of the district's last 20 orders have less stock than the bound.</returns>
    [Procedure(ReadOnly = true)]
    private static int StockLevel(int district, int bound, ProcedureContext call)
    {
        int next = call.District($"{call.Key}:{district}").Read().NextOrder;
        return Enumerable.Range(next - 20, 20).Where(number => number > 0)
            .SelectMany(number => call.Order($"{call.Key}:{district}:{number}").Items()).Distinct()
            .Count(item => call.Stock($"{call.Key}:{item}").Quantity() < bound);
    }

    /// <summary>Of the customers with one last name, it takes the middle one by first name.</summary>
    private static string Find(string district, CustomerChoice who, ProcedureContext call)
    {
        if (who.LastName is null)
        {
            return $"{district}:{who.Number}";
        }

        List<string> matches = [.. call.CustomerPartitions().ByName(district, who.LastName)];
        return matches.Count > 0 ? matches[(matches.Count - 1) / 2] : throw call.Reject("unknown-name");
    }
}
