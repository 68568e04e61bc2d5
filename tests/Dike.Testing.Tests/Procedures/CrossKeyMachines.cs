using Dike.Workflows;
using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Procedures;

/// <summary>Holds a name, which its rejection and its exception quote.</summary>
[StateMachine(ExpireAfter = "1h"), DikeUnique("Name", nameof(_name))]
internal sealed partial class Addressee
{
    private string _name = "";
    private int _parcels;

    [Command]
    public void Rename(string name) => _name = name;

    [Command]
    public Reply<string> Take(string parcel, CommandContext context)
    {
        context.Logger.LogInformation("Takes a parcel");
        switch (parcel)
        {
            case "unwanted":
                return Reply.Reject("unwanted", $"{_name} does not want it.");
            case "broken":
                throw new InvalidOperationException($"{_name} has dropped it.");
            default:
                _parcels++;
                return _name;
        }
    }

    [Command]
    public void Erase(CommandContext context) => context.Erase();

    [Query]
    public string Text() => $"{_name} {_parcels}";
}

[StateMachine]
internal sealed partial class Carrier
{
    private int _delivered;

    [Command]
    public void DeliverLater(string to, string parcel, CommandContext context) => context.After(this, TimeSpan.FromSeconds(1)).Deliver(to, parcel);

    [Command]
    public void PassOn(string to, string parcel, CommandContext context) => context.Send<Carrier>("other").Deliver(to, parcel);

    [Command(Internal = true)]
    internal void Count() => _delivered++;

    [Query]
    public int Delivered() => _delivered;

    [Procedure]
    private static string Deliver(string to, string parcel, ProcedureContext call)
    {
        call.Carrier("all").Count();
        switch (parcel)
        {
            case "erasure":
                call.Addressee(to).Erase();
                return "";
            case "null":
                return call.Addressee(to).Take(null!);
            case "returned":
                throw call.Reject("returned", call.Addressee(to).Take(parcel));
            case "namesake":
                call.Addressee("namesake").Rename(call.Addressee(to).Take(parcel));
                return "";
            default:
                return call.Addressee(to).Take(parcel);
        }
    }
}

[StateMachine]
internal sealed partial class Dispatcher
{
    [Workflow]
    private static async WorkflowTask<string> Run(WorkflowContext<Dispatcher> flow, string to, string parcel)
    {
        try
        {
            await flow.Ask<Carrier>("other").Deliver(to, parcel);
            return "";
        }
        catch (WorkflowStepException failure)
        {
            return failure.Code ?? "failed";
        }
    }
}
