namespace Dike;

/// <summary>
/// Marks a method of a <see cref="StateMachineAttribute"/> class as a command: replicated, made durable, applied once and in order on every replica.
/// It is synchronous and returns <see cref="Reply{T}"/>, <see cref="Reply"/>, or as shorthand a plain value or <c>void</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class CommandAttribute : Attribute
{
    /// <summary>Uses the method name as the wire name.</summary>
    public CommandAttribute()
    {
    }

    /// <summary>Keeps <paramref name="name"/> as the wire name, whatever the method is called.</summary>
    /// <param name="name">The wire name, unique among the machine's commands and queries.</param>
    public CommandAttribute(string name) => Name = name;

    /// <summary>The wire name, or null for the method name.</summary>
    public string? Name { get; }

    /// <summary>
    /// Has the compiler prove that the command leaves a state that a restore would make again, or fail the build (DIKE0061). Nodes then do not export the state behind it to check that, which
    /// takes as long as the state is large. It changes the cost and no result, and nothing where the types of the state need no such check. Default false.
    /// </summary>
    /// <remarks>What a proof asks, and what to do if one was wrong: "Proven commands" in docs/reference/rollback.md.</remarks>
    public bool Proven { get; init; }

    /// <summary>Keeps the command for timers, messages and the results of effects. The client lacks it, and nodes refuse calls of it.</summary>
    public bool Internal { get; init; }

    /// <summary>
    /// Lets the command create its key. Once any command of a machine says so, its other commands and its queries reject a key that has no state,
    /// with the code <c>not-found</c>. The command also runs on a key that exists.
    /// A command that calls <see cref="CommandContext.Erase()"/> needs no state, so that it can erase a forgotten key.
    /// </summary>
    public bool Creates { get; init; }

    /// <summary>
    /// Whether a deferred reply ends when its caller cancels, times out, or has been gone for ten seconds, so that
    /// <see cref="CommandContext.Complete{T}"/> returns false.
    /// Default true for a command that calls <see cref="Reply.Defer{T}"/>. Set it to false to let callers resume under the error's command id.
    /// A call with an idempotency key keeps its ticket in both cases.
    /// </summary>
    public bool TicketLapses { get; init; } = true;
}
