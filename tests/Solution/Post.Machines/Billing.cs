using Dike;

namespace Post;

/// <summary>Procedures and look-ups for several tenants. Each key begins with its tenant and a colon.</summary>
[StateMachine, StateIndex("ByBuyer", nameof(_buyer), nameof(_standing), nameof(_soldAt))]
public sealed partial class Invoice
{
    private string _buyer = "";
    private Standing _standing;
    private DateTimeOffset _soldAt;
    private long _number;
    private decimal _total;
    private Charge[] _charges = [];

    /// <summary>Returns the invoice's number, which has no gaps within its tenant.</summary>
    [Procedure]
    private static long Issue(string tenant, Sale sale, ProcedureContext call)
    {
        long number = call.Series(tenant).Next();
        call.Ledger(sale.Buyer).Owe(call.Invoice(call.Key).Record(number, sale));
        return number;
    }

    [Command(Creates = true, Internal = true)]
    internal Reply<decimal> Record(long number, Sale sale)
    {
        if (_number != 0)
        {
            return Reply.Reject("issued");
        }

        (_number, _buyer, _soldAt, _charges) = (number, sale.Buyer, sale.SoldAt, [.. sale.Charges]);
        return _total = _charges.Sum(charge => charge.Count * charge.Price);
    }

    [Command(Internal = true)]
    internal void MarkPaid() => _standing = Standing.Paid;

    [Query]
    public decimal Total() => _total;
}

[StateMachine]
public sealed partial class Series
{
    private long _last;

    [Command(Internal = true)]
    internal long Next() => ++_last;

    [Query]
    public long Last() => _last;
}

[StateMachine]
public sealed partial class Ledger
{
    private decimal _owed;

    /// <summary>Pays the buyer's oldest open invoices, and returns their sum.</summary>
    [Procedure]
    private static decimal Settle(int invoices, ProcedureContext call)
    {
        decimal paid = 0;
        foreach (string invoice in call.InvoicePartitions().ByBuyer(call.Key, Standing.Open).Take(invoices))
        {
            call.Invoice(invoice).MarkPaid();
            paid += call.Invoice(invoice).Total();
        }

        call.Ledger(call.Key).Owe(-paid);
        return paid;
    }

    [Procedure(ReadOnly = true)]
    private static decimal SumOpen(ProcedureContext call) =>
        call.InvoicePartitions().ByBuyer(call.Key, Standing.Open).Sum(invoice => call.Invoice(invoice).Total());

    [Command(Internal = true)]
    internal void Owe(decimal amount) => _owed += amount;

    [Query]
    public decimal Owed() => _owed;
}
