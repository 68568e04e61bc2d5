using System.ComponentModel;

namespace Dike;

/// <summary>Made by <see cref="CommandContext.Start{T}(T)"/>. The generator gives it each effect of the machine as a method.</summary>
/// <typeparam name="T">The state machine.</typeparam>
public readonly struct EffectStarter<T>
    where T : class
{
    private readonly CommandContext? _context;
    private readonly DikeEffectOptions? _options;

    internal EffectStarter(CommandContext context, DikeEffectOptions? options = null)
    {
        _context = context;
        _options = options;
    }

    /// <summary>Starts one effect. Called by generated code.</summary>
    /// <typeparam name="TArguments">The arguments: nothing (<see cref="ValueTuple"/>), the one parameter's type, or a tuple of all.</typeparam>
    /// <param name="machine">The machine's contract.</param>
    /// <param name="method">The effect.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="encode">Writes the arguments.</param>
    /// <returns>The effect's id.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Guid StartEffect<TArguments>(MachineContract machine, MethodContract method, TArguments arguments, Encode<TArguments> encode) =>
        (_context ?? throw new InvalidOperationException("An effect is started by CommandContext.Start; this starter is empty."))
        .Request(RequestKind.Effect, machine, method, arguments, encode, options: _options).Id;
}
