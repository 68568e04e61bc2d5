namespace Dike.Workflows;

/// <summary>Declares a type of signal that the machine's workflow can wait for. The client gets a <c>SignalAsync</c> for it.</summary>
/// <typeparam name="TSignal">A class or record that could be a command's argument.</typeparam>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true, Inherited = false)]
public sealed class AwaitsAttribute<TSignal> : Attribute
    where TSignal : class
{
    /// <summary>The name under which these signals are stored. Set it to the old one when you rename the type. Default: the type's name.</summary>
    public string? Name { get; init; }

    /// <summary>Gives the client a <c>SignalOrStartAsync</c>, which starts the workflow if need be and sends this signal, in one command.</summary>
    public bool Starts { get; init; }
}
