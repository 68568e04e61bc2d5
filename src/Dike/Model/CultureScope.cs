using System.Globalization;

namespace Dike;

/// <summary>
/// Gives replicated code its culture on the current thread, until it is disposed. The code inside must be synchronous, and start no work that
/// outlives it. Switching takes a new execution context, so enter one scope around a whole batch: the scopes inside it then cost nothing.
/// </summary>
internal readonly ref struct CultureScope : IDisposable
{
    /// <summary>The thread's own culture; null outside every scope.</summary>
    [ThreadStatic]
    private static CultureInfo? s_host;

    private readonly bool _isOutermost;
    private readonly CultureInfo? _replaced;
    private readonly ExecutionContext? _context;

    private CultureScope(bool isInvariant)
    {
        CultureInfo current = CultureInfo.CurrentCulture;
        _isOutermost = s_host is null;
        s_host ??= current;
        CultureInfo wanted = isInvariant ? CultureInfo.InvariantCulture : s_host;
        if (!ReferenceEquals(current, wanted))
        {
            _replaced = current;
            _context = ExecutionContext.Capture();
            CultureInfo.CurrentCulture = wanted;
        }
    }

    /// <summary>The invariant culture, unless a scope around this one has chosen.</summary>
    public static CultureScope Enter() => s_host is null ? new(isInvariant: true) : default;

    /// <summary>The invariant culture, or the host's for code from before <see cref="Wire.FeatureLevels.InvariantCulture"/>.</summary>
    public static CultureScope Enter(bool isInvariant) => new(isInvariant);

    public void Dispose()
    {
        if (_isOutermost)
        {
            s_host = null;
        }

        // Only the old context lets the thread follow DefaultThreadCurrentCulture again. There is none while its flow is suppressed.
        if (_context is not null)
        {
            ExecutionContext.Restore(_context);
        }
        else if (_replaced is not null)
        {
            CultureInfo.CurrentCulture = _replaced;
        }
    }
}
