namespace Dike.Workflows;

/// <summary>
/// Marks the field that the machine's workflow reads and sets as <c>flow.State</c>. Queries, watches and indexes see it like any field,
/// also after the instance has ended. Commands must not write it. With several marked fields, <c>flow.State</c> is a tuple of them.
/// </summary>
[AttributeUsage(AttributeTargets.Field, Inherited = false)]
public sealed class DikeWorkflowStateAttribute : Attribute;
