using System.Collections;

namespace Dike;

/// <summary>The order of a sorted state collection without a comparer. It is .NET's, except that strings are ordinal, also inside tuples.</summary>
internal sealed class DefaultOrder<T> : IComparer<T>, IComparer
{
    public static readonly IComparer<T> Instance = typeof(T) == typeof(string) ? (IComparer<T>)StringComparer.Ordinal
        : HasString(typeof(T)) ? Pairs().OfType<IComparer<T>>().FirstOrDefault() ?? new DefaultOrder<T>()
        : Comparer<T>.Default;

    // It boxes, because Native AOT cannot create comparers for the element types at run time.
    int IComparer<T>.Compare(T? x, T? y) => Compare(x, y);

    public int Compare(object? x, object? y) => (x, y) switch
    {
        (long one, long other) => one.CompareTo(other),
        (int one, int other) => one.CompareTo(other),
        (string one, string other) => string.CompareOrdinal(one, other),
        (IStructuralComparable tuple, _) => tuple.CompareTo(y, this),
        _ => Comparer.DefaultInvariant.Compare(x, y),
    };

    /// <summary>The same order without boxing, for the usual keys of a ranking or an agenda.</summary>
    private static object[] Pairs() => [Pair<int>(), Pair<long>(), Pair<double>(), Pair<decimal>(), Pair<DateTimeOffset>()];

    private static Comparer<(TRank Rank, string Name)> Pair<TRank>()
        where TRank : struct, IComparable<TRank> => Comparer<(TRank Rank, string Name)>.Create(static (one, other) =>
            one.Rank.CompareTo(other.Rank) is not 0 and var order ? order : string.CompareOrdinal(one.Name, other.Name));

    private static bool HasString(Type type) => type == typeof(string)
        || ((type.IsAssignableTo(typeof(IStructuralComparable)) || Nullable.GetUnderlyingType(type) is not null)
            && type.GenericTypeArguments.Any(HasString));
}
