using Dike.Node.Replicated;
using Dike.Testing.Tests.Deploys;

namespace Dike.Node.Tests.Deploys;

internal static class RaisedWallets
{
    /// <summary>A real build keeps the name of its class. The two parts that differ only by that name are excused here.</summary>
    public static void Guarded(StateMachineCollection machines) => machines.Add(
        new MachineType<VersionedWallet> { Guards = new MachineType<VersionedWallet>().Guards + "machine\t2\nstate _spent\t2\n" });

    /// <summary>As release 0.3 runs it, or as its generator compiled it.</summary>
    public static void Unchecked(StateMachineCollection machines) => machines.Add(new MachineType<UnguardedWallet> { Guards = "" });
}

/// <summary>The version is raised, but the edited command does not read it.</summary>
[StateMachine("Wallet", Version = 2)]
internal sealed partial class UnguardedWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 2;

    [Query]
    public long Spent() => _spent;
}

/// <summary>Follows <see cref="VersionedWallet"/>, without the old behaviour.</summary>
[StateMachine("Wallet", Version = 2, MinVersion = 2)]
internal sealed partial class TidiedWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 2;

    [Query]
    public long Spent() => _spent;
}
