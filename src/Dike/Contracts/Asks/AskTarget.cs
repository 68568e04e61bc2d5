using System.ComponentModel;

namespace Dike;

/// <summary>Made by <see cref="CommandContext.Ask{T}"/>. The generator gives it the commands of the machine, which return an id.</summary>
/// <typeparam name="T">The state machine that is asked.</typeparam>
public readonly struct AskTarget<T>
    where T : class
{
    private readonly CommandContext? _context;

    internal AskTarget(CommandContext context, Schedule<T> commands)
    {
        _context = context;
        Commands = commands;
    }

    /// <summary>For generated code: its methods make the request.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Schedule<T> Commands { get; }

    /// <summary>For generated code: the id of the request that it has just made.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Guid LastId => _context?.Requests is [.., var last] ? last.Id : Guid.Empty;
}
