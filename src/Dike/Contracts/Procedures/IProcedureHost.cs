namespace Dike;

/// <summary>
/// What runs the calls of a procedure. The <see cref="ProcedureContext"/> has checked each against the procedure's contract, and has checked its
/// key. A host that ends the procedure remembers why, and throws a <see cref="ProcedureEndedException"/> from that call and all later ones.
/// </summary>
internal interface IProcedureHost
{
    /// <summary>The feature level of the procedure's ring.</summary>
    int Level { get; }

    /// <summary>Runs a command or query. Its rejection or exception ends the procedure.</summary>
    /// <returns>The serialized value, valid until the next call.</returns>
    ReadOnlySpan<byte> Call(MachineContract machine, MethodContract method, string key, ReadOnlySpan<byte> arguments);

    /// <summary>Whether a key has a state, with the procedure's own changes.</summary>
    bool Exists(MachineContract machine, string key);

    /// <summary>The key that holds a unique value, with the procedure's own changes. The hash is that of <see cref="UniqueRule.HashOf"/>.</summary>
    string? OwnerOf(MachineContract machine, UniqueRule rule, string hash);

    /// <summary>Remembers the procedure's own rejection, unless it has ended already. The context then throws.</summary>
    void Reject(string code, string? message);
}
