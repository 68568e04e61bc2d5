using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The commands of one machine as some build lays them out. Immutable.</summary>
/// <param name="Schema">That build's schema.</param>
/// <param name="Find">Finds a method by its tag.</param>
internal sealed record MachineCalls(MachineSchema Schema, Func<uint, MethodContract?> Find)
{
    private const int MaxCached = 1_024;

    private static readonly ConcurrentDictionary<(string Layout, string Machine), MachineCalls?> Parsed = [];

    /// <summary>What a layout says of a machine, or else what <paramref name="own"/> does if it is that machine. Null if neither does.</summary>
    public static MachineCalls? Of(string layout, string machine, MachineType? own = null) => (layout.Length > 0 ? Cached(layout, machine) : null)
        ?? (own?.Contract is { Sheet: not null } contract && contract.Name == machine ? new(own.Schema, contract.Find) : null);

    /// <summary>Replaces the arguments of a plain command, or of each command in a message about a transaction, in their order.</summary>
    /// <param name="machine">The machine of the group that takes the call.</param>
    /// <param name="call">The call.</param>
    /// <param name="convert">Takes a command and its machine.</param>
    public static ReadOnlyMemory<byte> Rewrite(string machine, TransactionStep call, Func<string, TransactionStep, ReadOnlyMemory<byte>> convert)
    {
        return call.Method != TransactionPart.Tag ? convert(machine, call) : SystemCommands.Decode(call.Arguments.Span) switch
        {
            BeginTransaction begin =>
                (begin with { Parts = [.. begin.Parts.Select(part => part with { Steps = All(part.Address.Machine, part.Steps) })] }).Encode(),
            PreparePart part => (part with { Steps = All(machine, part.Steps) }).Encode(),
            Delivery delivery => (delivery with { Letters = [.. delivery.Letters.Select(Converted)] }).Encode(),
            _ => call.Arguments,
        };

        Letter Converted(Letter was) => was.HasCommand ? was with { Step = was.Step with { Arguments = convert(machine, was.Step) } } : was;

        ImmutableArray<TransactionStep> All(string owner, ImmutableArray<TransactionStep> steps) =>
            [.. steps.Select(step => step with { Arguments = convert(owner, step) })];
    }

    private static MachineCalls? Cached(string layout, string machine) => Parsed.GetOrAdd((layout, machine), static key =>
    {
        if (Parsed.Count >= MaxCached)
        {
            Parsed.Clear();
        }

        var schema = MachineSchema.Parse(key.Layout, key.Machine);
        Dictionary<uint, MethodContract> commands = [];
        foreach (Compatibility.ContractLine line in schema.Sheet.Commands)
        {
            if (uint.TryParse(line.Fields[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out uint tag))
            {
                commands[tag] = new MethodContract(tag, line.Name, IsQuery: false, Consistency.Linearizable, line.Fields[1]);
            }
        }

        return schema.Sheet.Lines.Count == 0 ? null : new MachineCalls(schema, commands.GetValueOrDefault);
    });
}
