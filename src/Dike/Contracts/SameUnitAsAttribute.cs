namespace Dike;

/// <summary>Says that a number keeps its value although its type has changed: 5 as an <c>int</c> means what 5 as a <c>decimal</c> does.</summary>
/// <remarks>
/// Put it on a member or parameter, or on a method for its result. It covers all numbers inside, such as a list's items. If the unit changes,
/// as from cents to euros, write a <see cref="MigrateAttribute"/> method instead.
/// </remarks>
/// <param name="earlier">The number's earlier type.</param>
[AttributeUsage(
    AttributeTargets.Field | AttributeTargets.Property | AttributeTargets.Parameter | AttributeTargets.Method,
    AllowMultiple = true,
    Inherited = false)]
public sealed class SameUnitAsAttribute(Type earlier) : Attribute
{
    /// <summary>The number's earlier type.</summary>
    public Type Earlier { get; } = earlier;
}
