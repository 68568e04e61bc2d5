using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;

namespace Dike;

/// <summary>
/// How a <see cref="ProcedureAttribute">procedure</see> reaches keys: <c>call.Product(key).Reserve(count)</c>. The generator gives it a method for
/// each machine. Declare it as a parameter of the procedure, and pass it to static helpers; callers do not pass it.
/// </summary>
/// <remarks>A rejection or exception of a method that it calls rejects the whole procedure, even if it is caught.</remarks>
public sealed class ProcedureContext
{
    private readonly MachineCallScratch _scratch;

    internal ProcedureContext(MachineCallScratch scratch, IProcedureHost host)
    {
        _scratch = scratch;
        Calls = new ProcedureCalls(host);
    }

    /// <summary>The key that the procedure was sent to. It need not have a state.</summary>
    public string Key => Calls.IsReadOnly ? _scratch.QueryContext.Key : _scratch.Context.Key;

    /// <summary>Log time, as all the commands that it calls have it. In a read-only procedure it is <see cref="QueryContext.Time"/>.</summary>
    public DateTimeOffset Time => Calls.IsReadOnly ? _scratch.QueryContext.Time : _scratch.Context.Time;

    /// <inheritdoc cref="CommandContext.Logger"/>
    public ILogger Logger => Calls.IsReadOnly ? _scratch.QueryContext.Logger : _scratch.Context.Logger;

    /// <inheritdoc cref="CommandContext.Random"/>
    /// <exception cref="InvalidOperationException">The procedure is read-only.</exception>
    public DeterministicRandom Random => RequireCommand(nameof(Random)).Random;

    internal ProcedureCalls Calls { get; }

    /// <summary>A new GUID, as <see cref="CommandContext.NewGuid"/> gives one.</summary>
    /// <returns>The GUID, equal on every replica.</returns>
    /// <exception cref="InvalidOperationException">The procedure is read-only.</exception>
    public Guid NewGuid() => RequireCommand(nameof(NewGuid)).NewGuid();

    /// <summary>Reads one of the settings of the procedure's machine.</summary>
    /// <inheritdoc cref="CommandContext.GetSetting{T}(string)"/>
    public T GetSetting<T>(string name) => Calls.IsReadOnly ? _scratch.QueryContext.GetSetting<T>(name) : _scratch.Context.GetSetting<T>(name);

    /// <summary>Reads a setting that may be missing.</summary>
    /// <inheritdoc cref="CommandContext.GetSetting{T}(string, T)"/>
    public T GetSetting<T>(string name, T defaultValue) =>
        Calls.IsReadOnly ? _scratch.QueryContext.GetSetting(name, defaultValue) : _scratch.Context.GetSetting(name, defaultValue);

    /// <summary>
    /// Ends the procedure at once, also from a helper. None of its changes stay, and the caller gets a <see cref="CommandRejectedException"/>.
    /// </summary>
    /// <param name="code">A code for programs, not empty.</param>
    /// <param name="message">An explanation for people.</param>
    /// <returns>It never returns. The type lets you write <c>throw call.Reject("code")</c> where C# needs a value.</returns>
    /// <exception cref="ArgumentException"><paramref name="code"/> is empty.</exception>
    [DoesNotReturn]
    public Exception Reject(string code, string? message = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(code);
        Calls.Host.Reject(code, message);
        throw new ProcedureEndedException();
    }

    /// <inheritdoc cref="Reject(string, string?)"/>
    /// <remarks>An interpolated string that stands here is written in the invariant culture.</remarks>
    [DoesNotReturn]
    public Exception Reject(string code, ref RejectionMessage message) => throw Reject(code, message.Take());

    /// <summary>Names a key. Called by generated code.</summary>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <param name="key">The key.</param>
    /// <returns>What has the machine's commands and queries as methods.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ProcedureTarget<T> DikeTarget<T>(string key)
        where T : class, IStateMachine<T>
    {
        ArgumentNullException.ThrowIfNull(key);
        var target = new ProcedureTarget<T>(Calls, T.Contract, key);
        if (!target.IsLegal && !Calls.IsReadOnly && _scratch.Context.Level < Wire.FeatureLevels.RejectedKeys)
        {
            throw target.Illegal();
        }

        return target;
    }

    /// <summary>Names all keys of a machine. Called by generated code.</summary>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <returns>What has the machine's look-ups as methods.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ProcedurePartitions<T> DikePartitions<T>()
        where T : class, IStateMachine<T> => new(Calls, T.Contract);

    private CommandContext RequireCommand(string member)
    {
        if (Calls.IsReadOnly)
        {
            throw new InvalidOperationException($"A read-only procedure has no {member}. Pass the value as an argument.");
        }

        return _scratch.Context;
    }
}
