namespace Dike.Analyzers.Catalogue;

/// <summary>How sure it is that something makes replicas differ; the surest first.</summary>
internal enum Verdict
{
    /// <summary>It does.</summary>
    Error,

    /// <summary>It can: for some values, or between runtime versions or hosts.</summary>
    Warning,

    /// <summary>It is worth knowing.</summary>
    Info,

    /// <summary>
    /// It does in the host's culture. Nodes run replicated code in the invariant one, but not static initializers, nor converters in callers.
    /// </summary>
    HostCulture,

    /// <summary>It does not, though its neighbours do.</summary>
    Allowed,
}
