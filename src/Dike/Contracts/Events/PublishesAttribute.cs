namespace Dike;

/// <summary>Declares a type of event that the machine's commands may <see cref="CommandContext.Publish">publish</see>.</summary>
/// <typeparam name="TEvent">A class, record or struct that could be a command's argument.</typeparam>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true, Inherited = false)]
public sealed class PublishesAttribute<TEvent> : Attribute
    where TEvent : notnull
{
    /// <summary>The name under which these events are stored. Set it to the old one when you rename the type. Default: the type's name.</summary>
    public string? Name { get; init; }
}
