using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// Lets a client's session end behind its back: it calls, is silent for longer than a session lives, and calls the same group again. Only if the group has dropped the session of the first call
/// and says so to the second has the fault hit.
/// </summary>
internal sealed class SessionFaultDriver(SimulatedWorld world, OpenFaults open)
{
    private const long RetryUs = 250_000;

    /// <summary>Longer than a session lives, and before that the calls that are under way take up to three seconds to end.</summary>
    private static readonly long ShortestUs = (long)SimulatedWorld.ShortSession.TotalMicroseconds + 4_000_000;

    public void Begin(PlannedFault fault)
    {
        SimulatedClient client = world.Clients[(int)fault.Variant % world.Clients.Count];
        if (client.SilentUntil > world.Now)
        {
            return; // It is silent already.
        }

        string key = world.Keys[(int)fault.Variant % world.Keys.Length];
        world.Workload.Extra(client, key, nameof(SimulatedMachine.Add), OperationKind.Command, first =>
        {
            if (first is { End: OperationEnd.Done, CommandId: { } id })
            {
                Silence(fault, client, key, id);
            }
            else
            {
                open.In(RetryUs, () => Begin(fault));
            }
        });
    }

    private void Silence(PlannedFault fault, SimulatedClient client, string key, CommandId first)
    {
        if (open.AreOver)
        {
            return;
        }

        long us = Math.Max(ShortestUs, fault.LengthMs * 1_000);
        client.BeSilent(world.Now + us);
        open.EndIn(fault, us, () =>
        {
            client.OnSessionDropped = refused =>
            {
                if (refused.Group == world.GroupOf(key) && refused.CommandId.SessionNonce == first.SessionNonce)
                {
                    client.OnSessionDropped = static _ => { };
                    world.Probes.Fired(fault.Kind);
                }
            };
            client.Speak();
            world.Workload.Extra(client, key, nameof(SimulatedMachine.Add), OperationKind.Command, static _ => { });
        });
    }
}
