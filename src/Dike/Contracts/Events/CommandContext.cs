namespace Dike;

// What a command leaves for its ring's event feed.
public sealed partial class CommandContext
{
    private List<object>? _published;

    /// <summary>The events that this command has published so far, in its order, for unit tests.</summary>
    public IReadOnlyList<object> Published => _published ?? (IReadOnlyList<object>)[];

    /// <summary>Null in a unit test.</summary>
    internal MachineContract? Contract { get; init; }

    /// <summary>Adds an event to this key's feed if the command succeeds: <c>context.Publish(new Deposited(amount))</c>.</summary>
    /// <param name="data">Of a type that the machine declares with <see cref="PublishesAttribute{TEvent}"/>. It is serialized at once.</param>
    /// <exception cref="InvalidOperationException">The machine does not declare the type.</exception>
    public void Publish(object data)
    {
        ArgumentNullException.ThrowIfNull(data);
        if (Contract is { } machine)
        {
            EventContract declared = FindEvent(machine, data) ?? throw new InvalidOperationException(
                $"{machine.Name} cannot publish {data.GetType()}. Add [Publishes<{data.GetType().Name}>] to the machine's class.");
            Request(RequestKind.Event, machine, declared.Method, data, declared.Encode);
        }

        (_published ??= []).Add(data);
    }

    /// <summary>The generator refuses declared types that one object could have together.</summary>
    private static EventContract? FindEvent(MachineContract machine, object data)
    {
        foreach (EventContract declared in machine.Events)
        {
            if (declared.Type.IsInstanceOfType(data))
            {
                return declared;
            }
        }

        return null;
    }
}
