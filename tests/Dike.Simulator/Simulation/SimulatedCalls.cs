namespace Dike.Testing.Simulation;

/// <summary>The methods of the simulated machine by their numbers on the wire, and what clients call in which proportion.</summary>
internal static class SimulatedCalls
{
    private static readonly Dictionary<uint, string> Names = new[]
    {
        Tape(nameof(SimulatedMachine.Add), 1),
        Tape(nameof(SimulatedMachine.Swap), 1),
        Tape(nameof(SimulatedMachine.RejectAfterWrite), 1),
        Tape(nameof(SimulatedMachine.RejectFirst), 1),
        Tape(nameof(SimulatedMachine.ThrowAfterWrite), 1),
        Tape(nameof(SimulatedMachine.AddWithThen), 1),
        Tape(nameof(SimulatedMachine.AddFrom), 1),
        Tape(nameof(SimulatedMachine.AddPadded), 1),
        Tape(nameof(SimulatedMachine.AddLater), 1),
        Tape(nameof(SimulatedMachine.AddTimed), 1),
        Tape(nameof(SimulatedMachine.Drop), 1),
        Tape(nameof(SimulatedMachine.Read), 0),
    }.ToDictionary(call => call.Method.Tag, call => call.Method.Name);

    /// <summary>The name of a method.</summary>
    public static string NameOf(uint tag) => Names.GetValueOrDefault(tag, "?");

    /// <summary>What a client would send to call a method.</summary>
    /// <param name="method">The method.</param>
    /// <param name="argument">Its argument.</param>
    /// <param name="padding">How many bytes a padded command carries before it.</param>
    public static TapedCall Tape(string method, long argument, int padding = 0) => CallTape.Of(machine => method switch
    {
        nameof(SimulatedMachine.Add) => machine.AddAsync(argument),
        nameof(SimulatedMachine.Swap) => machine.SwapAsync(argument),
        nameof(SimulatedMachine.RejectAfterWrite) => machine.RejectAfterWriteAsync(argument),
        nameof(SimulatedMachine.RejectFirst) => machine.RejectFirstAsync(argument),
        nameof(SimulatedMachine.ThrowAfterWrite) => machine.ThrowAfterWriteAsync(argument),
        nameof(SimulatedMachine.AddWithThen) => machine.AddWithThenAsync(argument),
        nameof(SimulatedMachine.AddPadded) => machine.AddPaddedAsync(new byte[padding], argument),
        nameof(SimulatedMachine.AddFrom) => machine.AddFromAsync(argument),
        nameof(SimulatedMachine.AddLater) => machine.AddLaterAsync(argument),
        nameof(SimulatedMachine.AddTimed) => machine.AddTimedAsync(argument),
        nameof(SimulatedMachine.Drop) => machine.DropAsync(argument),
        nameof(SimulatedMachine.Read) => machine.ReadAsync(),
        nameof(SimulatedMachine.Append) => machine.AppendAsync(argument),
        nameof(SimulatedMachine.Length) => machine.LengthAsync(),
        _ => throw new ArgumentException($"The simulated machine has no method '{method}'.", nameof(method)),
    });

    /// <summary>Draws the next command.</summary>
    public static string DrawCommand(DeterministicRandom random) => random.Next(24) switch
    {
        < 8 => nameof(SimulatedMachine.Add),
        8 => nameof(SimulatedMachine.AddTimed),
        < 13 => nameof(SimulatedMachine.Swap),
        13 => nameof(SimulatedMachine.RejectAfterWrite),
        14 => nameof(SimulatedMachine.RejectFirst),
        < 17 => nameof(SimulatedMachine.ThrowAfterWrite),
        < 19 => nameof(SimulatedMachine.AddWithThen),
        19 => nameof(SimulatedMachine.AddFrom),
        < 23 => nameof(SimulatedMachine.AddLater),
        _ => nameof(SimulatedMachine.Drop),
    };
}
