using System.Reflection;
using Dike.Client;
using Dike.Generators.Tests.Consumers;
using Dike.Wire;

namespace Dike.Generators.Tests.Procedures;

/// <summary>Stands for the node behind a procedure: it runs each call on the key's machine, and notes it. It rolls nothing back.</summary>
internal sealed class FakeHost(params MachineProbe[] machines) : IProcedureHost, IProcedureIndexes
{
    private readonly Dictionary<(string Machine, string Key), object> _states = [];

    public int Level => FeatureLevels.Newest;

    public List<string> Calls { get; } = [];

    public List<IndexRange> Ranges { get; } = [];

    public string? Rejection { get; private set; }

    /// <summary>With all machines of some assemblies.</summary>
    public static FakeHost Of(params Assembly[] assemblies) => new(
    [
        .. from assembly in assemblies
           from type in assembly.GetTypes()
           where type.IsDefined(typeof(StateMachineAttribute))
           select MachineProbe.Of(assembly, type.FullName!),
    ]);

    public MachineContract ContractOf(string machine) => Find(machine).Contract;

    /// <summary>Runs a procedure that takes and returns numbers.</summary>
    /// <returns>Its value, or null if it has none.</returns>
    public int? Run(string machine, string procedure, params int[] arguments)
    {
        using var scratch = new MachineCallScratch { ProcedureHost = this, Query = ("own", 0, 0) };
        MethodContract method = ContractOf(machine).Methods.Single(one => one.Name == procedure);
        scratch.Prepare(method.IsQuery ? null : () => CommandContext.ForTest(key: "own"));
        var call = new MachineCall(method.Tag, [.. arguments.SelectMany(BitConverter.GetBytes)], scratch);
        Find(machine).InvokeProcedure(ref call);
        Assert.True(scratch.IsCompleted);
        Rejection ??= scratch.Tail?.Code;
        return scratch.Result.IsEmpty ? null : BitConverter.ToInt32(scratch.Result);
    }

    public ReadOnlySpan<byte> Call(MachineContract machine, MethodContract method, string key, ReadOnlySpan<byte> arguments)
    {
        Calls.Add($"{machine.Name}({key}).{method.Name}");
        MachineProbe probe = Find(machine.Name);
        object state = _states.GetValueOrDefault((machine.Name, key)) ?? probe.Create();
        if (!method.IsQuery)
        {
            _states[(machine.Name, key)] = state;
        }

        return probe.Invoke(state, method.Tag, arguments.ToArray()).Value;
    }

    public bool Exists(MachineContract machine, string key) => _states.ContainsKey((machine.Name, key));

    public string? OwnerOf(MachineContract machine, UniqueRule rule, string hash) => _states
        .Where(state => state.Key.Machine == machine.Name && rule.HashOf(Find(machine.Name).Type.ReadUniqueMembers(state.Value)) == hash)
        .Select(state => state.Key.Key).SingleOrDefault();

    public void Reject(string code, string? message) => Rejection = $"{code}: {message}";

    public void FindKeys(MachineContract machine, IndexRange range, int limit, List<string> keys)
    {
        Ranges.Add(range);
        keys.AddRange(Enumerable.Repeat("found", limit));
    }

    public long CountKeys(MachineContract machine, IndexRange range)
    {
        Ranges.Add(range);
        return 100;
    }

    private MachineProbe Find(string machine) => machines.Single(probe => probe.Contract.Name == machine);
}
