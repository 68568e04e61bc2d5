using System.Globalization;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Web;

internal sealed record Leg(string To, int Cents, string? Via = null);

internal abstract record Recipient;

internal sealed record Insider(string Till) : Recipient;

internal sealed record Outsider(Guid Iban) : Recipient;

internal sealed record Branch(string Till, Branch[] Below);

internal readonly record struct TillId(string Value);

/// <summary>Reaches no other key, although it has a context.</summary>
[StateMachine]
internal sealed partial class Pot
{
    private int _cents;
    private string _memo = "";

    [Command]
    public void Pay(int cents) => _cents += cents;

    [Command]
    public void Note(string memo, CommandContext context) => _memo = context.Index > 1 ? memo : context.Key;

    [Query]
    public int Cents() => _cents;
}

[StateMachine]
internal sealed partial class Remittance
{
    [Procedure]
    private static void Send(string from, string to, int amount, ProcedureContext call)
    {
        call.Pot(from).Pay(-amount);
        call.Pot(to).Pay(amount);
    }

    [Procedure(ReadOnly = true)]
    private static int Sum(string[] tills, ProcedureContext call) => tills.Sum(till => call.Pot(till).Cents());

    [Procedure(ReadOnly = true)]
    private static bool Has(string till, ProcedureContext call) => call.Pot(till).Exists;

    [Procedure]
    private static bool Probe(string till, ProcedureContext call) => call.Pot(till).Exists;

    [Procedure]
    private static void Flag(bool isUrgent, DayOfWeek day, DateOnly date, ProcedureContext call) => call.Pot(call.Key).Pay(1);

    [Procedure]
    private static string Echo(
        List<Leg> legs, Dictionary<string, string> notes, Recipient[] recipients, (TillId? Id, Branch Tree) more, ProcedureContext call)
    {
        string?[] words =
        [
            .. legs.Select(leg => $"{leg.To}/{leg.Cents}/{leg.Via}"),
            .. notes.Keys.Order(StringComparer.Ordinal).Select(till => $"{till}={notes[till]}"),
            .. recipients.OfType<Insider>().Select(one => one.Till),
            more.Id?.Value,
            more.Tree.Below[0].Till,
        ];
        return string.Join(' ', words);
    }

    [Procedure]
    private static string Pick(ProcedureContext call, string till = "main") => till;

    [Procedure]
    private static string Checkout(ProcedureContext call) => call.Trolley(call.Key).Product();
}

/// <summary>Stores a key that a procedure reads.</summary>
[StateMachine]
internal sealed partial class Trolley
{
    private string _product = "";

    [Command]
    public void Choose(string product, int count) => _product = product;

    [Query]
    public string Product() => _product;
}

/// <summary>One command stores the key to which another sends, through an interface and a lambda.</summary>
[StateMachine]
internal sealed partial class StandingOrder
{
#pragma warning disable CA1859 // The call through the interface is the case.
    private static readonly IChannel Channel = new Wire();
#pragma warning restore CA1859

    private string _to = "";

    private interface IChannel
    {
        void Pay(string to, int cents, CommandContext context);
    }

    [Command]
    public void Direct(string to) => _to = to;

    [Command]
    public void Run(int cents, CommandContext context) => Channel.Pay(_to, cents, context);

    [Command]
    public void RunLater(CommandContext context) => context.After(this, TimeSpan.FromSeconds(1)).Run(1);

    private sealed class Wire : IChannel
    {
        public void Pay(string to, int cents, CommandContext context) => Array.ForEach([to], till => context.Send<Pot>(till).Pay(cents));
    }
}

[StateMachine]
internal sealed partial class Payroll
{
    [Workflow]
    private static async WorkflowTask Pay(long worker, WorkflowContext<Payroll> flow) =>
        await flow.Ask<Pot>(worker.ToString(CultureInfo.InvariantCulture)).Pay(1);
}

/// <summary>Passes a number on to a machine that makes a key of it.</summary>
[StateMachine]
internal sealed partial class Hiring
{
    [Command]
    public void Hire(long worker, CommandContext context) => context.Send<Payroll>(context.Key).StartPay(worker);
}

[StateMachine]
internal sealed partial class Subscription
{
    [Workflow]
    private static async WorkflowTask Bill(string tenant, int cents, WorkflowContext<Subscription> flow) => await flow.Ask<Pot>(tenant).Pay(-cents);
}

[StateMachine]
internal sealed partial class Present
{
    [Command]
    public void Promise(string till, CommandContext context) => context.After(this, TimeSpan.FromSeconds(1)).Give(till);

    [Procedure(Internal = true)]
    private static void Give(string till, ProcedureContext call) => call.Pot(till).Pay(1);
}
