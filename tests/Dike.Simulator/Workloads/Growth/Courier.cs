namespace Dike.Testing.Workloads;

#pragma warning disable CA1822 // A command is an instance method, even if it only sends.

/// <summary>Its ring keeps sending while the logbooks are closed, and repeats what they have not acknowledged.</summary>
[StateMachine]
internal sealed partial class Courier
{
    /// <summary>Sends one entry to each of the logbooks, a tick apart.</summary>
    [Command]
    public void Deliver(string[] logbooks, CommandContext context)
    {
        context.Send<Logbook>(logbooks[0]).Append(0);
        if (logbooks.Length > 1)
        {
            context.After(this, TimeSpan.FromMilliseconds(100)).Deliver(logbooks[1..]);
        }
    }

    /// <summary>Makes its ring a part of a transaction.</summary>
    [Command]
    public void Witness()
    {
    }
}
