using Dike.Backup;
using Dike.Compatibility;
using Dike.Node.Replicated;

namespace Dike.Node.Shards.Backup;

/// <summary>Finds a machine's <see cref="StateMachineAttribute.ExpireAfter"/>, which only its generated code has.</summary>
internal static class IdlePeriod
{
    /// <summary>The period in ticks. Null if the keys do not expire, or the machine's constructor throws.</summary>
    public static long? Of(MachineType type)
    {
        MachineContract contract = type.Contract;
        MethodContract? command = contract.Methods.FirstOrDefault(method => method.Name == GeneratedCommands.Expire);
        if (command is null || !type.Schema.Sheet.MembersOf("").Any(member => member.Name == IdleTimes.Member))
        {
            return null;
        }

        // A new machine was last used at time 0, so its deadline is the period.
        var probe = new ExpiryProbe();
        var context = new CommandContext(contract.Name, 0, "*", 1, contract.Version, DateTimeOffset.UnixEpoch, seed: 0, CommandId.None)
        {
            Contract = contract,
            ExpiryProbe = probe,
        };
        using var scratch = new MachineCallScratch(contract.HasPackables);
        scratch.Prepare(() => context);
        try
        {
            byte[] isFinal = [1];
            var call = new MachineCall(command.Tag, isFinal, scratch);
            type.Invoke(type.Create(), ref call);
        }
        catch (Exception error) when (!HandlerFailure.IsOfTheProcess(error))
        {
            return null;
        }

        return probe.Deadline == long.MaxValue ? null : probe.Deadline;
    }
}
