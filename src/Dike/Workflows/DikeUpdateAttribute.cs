namespace Dike.Workflows;

/// <summary>Declares a call that the machine's running workflow can take and answer. The client gets an <c>UpdateAsync</c> for it.</summary>
/// <typeparam name="TRequest">A class or record that could be a command's argument.</typeparam>
/// <typeparam name="TReply">What the caller gets.</typeparam>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true, Inherited = false)]
public sealed class DikeUpdateAttribute<TRequest, TReply> : Attribute
    where TRequest : class
{
    /// <summary>The name under which these updates are stored. Set it to the old one when you rename the type. Default: the request's name.</summary>
    public string? Name { get; init; }
}
