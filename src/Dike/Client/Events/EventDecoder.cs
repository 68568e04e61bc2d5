using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Turns events in a node's layout into the caller's objects. Like results, they lose the members that the caller lacks.</summary>
internal sealed class EventDecoder(MachineContract machine)
{
    private static readonly ConditionalWeakTable<MachineContract, EventDecoder> Known = [];

    private readonly ConcurrentDictionary<EventLayout, ValueConverter?> _converters = [];

    public static EventDecoder Of(MachineContract machine) => Known.GetValue(machine, static machine => new(machine));

    /// <exception cref="ContractMismatchException">An event cannot be converted. The earlier ones come first.</exception>
    public IEnumerable<DikeEvent> Decode(FeedPage page, string ring)
    {
        Dictionary<uint, (string Name, ValueConverter? Converter)> types = page.Page.Layouts
            .ToDictionary(layout => layout.Tag, layout => (layout.Method[EventContract.Prefix.Length..], _converters.GetOrAdd(layout, Plan)));
        return page.Page.Events.Select(one => one.ToEvent(ring, types[one.Type].Name, DataOf(one, types[one.Type].Converter), page.CursorAfter));
    }

    private ValueConverter? Plan(EventLayout layout) => layout.Schema.Length == 0
        ? null
        : ValueConverter.ForArguments(MachineSchema.Parse(layout.Schema, machine.Name), machine.Schema, layout.Method, isLenient: true);

    private object? DataOf(StoredEvent stored, ValueConverter? converter)
    {
        EventContract? type = machine.FindEvent(stored.Type);
        try
        {
            return type?.Decode(converter is null ? stored.Data.Span : converter.Convert(stored.Data.Span));
        }
        catch (Exception error) when (error is MigrationException or MemoryPack.MemoryPackSerializationException)
        {
            throw new ContractMismatchException(
                $"This build cannot read an event {type!.Name} of {machine.Name} '{ErrorText.ShortKey(stored.Key)}': {CallFit.CauseOf(error)}. "
                + "Deploy the reader with the nodes' contract, and continue from the same cursor.",
                CommandId.None,
                Outcome.NotApplied,
                error);
        }
    }
}
