namespace Dike.Release;

/// <summary>Has procedures, among them those that release 0.6 got wrong. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine]
public sealed partial class Receipt
{
    private int _cents;
    private int[] _lines = [];
    private Guid _id;

    [Query]
    public (int Cents, int[] Lines, Guid Id) Read() => (_cents, [.. _lines], _id);

    [Command(Internal = true)]
    internal void Record(int cents, IEnumerable<int> lines, CommandContext context) => (_cents, _lines, _id) = (cents, [.. lines], context.NewGuid());

    [Command(Internal = true)]
    internal void List(IEnumerable<int> lines) => _lines = [.. lines];

    [Procedure]
    private static int Buy(string purse, string ware, int count, ProcedureContext call)
    {
        int cents = call.Ware(ware).Take(count);
        int left = call.Purse(purse).Withdraw(cents);
        call.Receipt(call.Key).Record(cents, [count]);
        return left;
    }

    [Procedure]
    private static void File(string parent, string name, ProcedureContext call) => call.Folder(call.Key).Move(parent, name);

    [Procedure(ReadOnly = true)]
    private static (int Cents, int Left) Audit(string purse, string ware, ProcedureContext call) =>
        (call.Purse(purse).Balance(), call.Ware(ware).Read().Left);

#pragma warning disable DIKE0078, DIKE0144 // Release 0.6 has built these, and its logs hold their results.

    /// <summary>Release 0.6 stores 2 in place of 500.</summary>
    [Procedure]
    private static void RecordLazily(string[] wares, ProcedureContext call)
    {
        IEnumerable<int> prices = wares.Where(ware => call.Ware(ware).Has(2)).Select(ware => call.Ware(ware).Price());
        call.Receipt(call.Key).Record(500, prices);
    }

    /// <summary>Fails in release 0.6.</summary>
    [Procedure]
    private static void ListLazily(string[] wares, ProcedureContext call) =>
        call.Receipt(call.Key).List(wares.Select(ware => call.Ware(ware).Quote(2)));

    /// <summary>Pays each purse twice.</summary>
    [Procedure]
    private static int PayLazily(string[] purses, ProcedureContext call)
    {
        IEnumerable<int> balances = purses.Select(purse => call.Purse(purse).Deposit(50));
        return balances.Max() - balances.Min();
    }

    /// <summary>Sums only the first two wares.</summary>
    [Procedure]
    private static void SumShelf(string shelf, ProcedureContext call) =>
        call.Receipt(call.Key).Record(call.WarePartitions().ByShelf(shelf).Keys(2).Sum(ware => call.Ware(ware).Price()), []);
#pragma warning restore DIKE0078, DIKE0144
}
