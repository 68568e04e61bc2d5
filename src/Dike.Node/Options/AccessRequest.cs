namespace Dike.Node;

/// <summary>A call for <see cref="AccessOptions.Authorize"/> to decide on.</summary>
public readonly record struct AccessRequest
{
    /// <summary>The <see cref="Method"/> of a call that reads the events of a key or of a ring.</summary>
    public const string Events = "$events";

    /// <summary>The <see cref="Method"/> of a call by which an admin reads a key's whole state.</summary>
    public const string State = "$state";

    /// <summary>The name of the caller's token, or else the name in its certificate.</summary>
    public required string Caller { get; init; }

    /// <summary>The caller's role.</summary>
    public required DikeRole Role { get; init; }

    /// <summary>The state machine's name.</summary>
    public required string Machine { get; init; }

    /// <summary>The ring's name. A node always sets it.</summary>
    public string? Ring { get; init; }

    /// <summary>The handler's name, without <c>Async</c>. Null when the call lists or counts keys, or begins a query to all replicas.</summary>
    public string? Method { get; init; }

    /// <summary>The key. Null when the call reads across keys.</summary>
    public string? Key { get; init; }

    /// <summary>What all keys of a read across keys begin with; empty if it covers every key. Null when <see cref="Key"/> is set.</summary>
    public string? Prefix { get; init; }

    /// <summary>The index of a look-up; null for other calls. A look-up covers every key, and shows the indexed values.</summary>
    public string? Index { get; init; }

    /// <summary>
    /// The procedure that would make this call, as <c>Machine.Method</c>; otherwise null. The rule first judges the procedure like a command, and
    /// then all that its code uses, each with an empty <see cref="Prefix"/>.
    /// </summary>
    public string? Procedure { get; init; }

    /// <summary>Whether the call only reads.</summary>
    public bool IsQuery { get; init; }
}
