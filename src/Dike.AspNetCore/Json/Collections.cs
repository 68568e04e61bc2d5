using System.Collections;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Dike.AspNetCore.Json;

/// <summary>Makes the collections that Dike can send and System.Text.Json cannot read, from a list or a dictionary that stands in.</summary>
internal static class Collections
{
    private const string Justification = "Native AOT lacks the code only for structs, and the app then refuses to start.";

    private static readonly Type[] Unreadable =
    [
        typeof(IReadOnlySet<>), typeof(FrozenSet<>), typeof(ReadOnlySet<>), typeof(ReadOnlyCollection<>), typeof(FrozenDictionary<,>),
        typeof(ReadOnlyDictionary<,>),
    ];

    /// <summary>System.Text.Json would sort strings by the culture, which Dike refuses.</summary>
    private static readonly Type[] Sorted =
    [
        typeof(SortedSet<>), typeof(ImmutableSortedSet<>), typeof(SortedDictionary<,>), typeof(SortedList<,>), typeof(ImmutableSortedDictionary<,>),
    ];

    public static bool IsDictionary(Type type) =>
        type.GenericTypeArguments.Length == 2 && type.IsAssignableTo(typeof(IEnumerable)) && JsonPlace.IsOfPlatform(type);

    public static bool NeedsStandIn(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() is var kind
        && (Unreadable.Contains(kind) || (Sorted.Contains(kind) && type.GenericTypeArguments[0] == typeof(string)));

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = Justification)]
    [return: DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)]
    public static Type StandInOf(Type type)
    {
        if (!IsDictionary(type))
        {
            return typeof(List<>).MakeGenericType(type.GenericTypeArguments);
        }

        return type.GetGenericTypeDefinition() == typeof(OrderedDictionary<,>)
            ? typeof(OrderedDictionary<,>).MakeGenericType(type.GenericTypeArguments)
            : typeof(Dictionary<,>).MakeGenericType(type.GenericTypeArguments);
    }

    /// <summary>What turns the stand-in into the collection.</summary>
    /// <exception cref="NotSupportedException">Native AOT lacks the code.</exception>
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = Justification)]
    public static Func<object, object> MakerOf(Type type)
    {
        if (StandInOf(type).IsAssignableTo(type))
        {
            return static standIn => standIn;
        }

        const BindingFlags Own = BindingFlags.NonPublic | BindingFlags.Static;
        MethodInfo make = IsDictionary(type)
            ? typeof(Collections).GetMethod(nameof(OfPairs), Own)!.MakeGenericMethod(type.GenericTypeArguments)
            : typeof(Collections).GetMethod(nameof(OfItems), Own)!.MakeGenericMethod(type.GenericTypeArguments);
        var invoker = MethodInvoker.Create(make);
        Type kind = type.GetGenericTypeDefinition();
        return standIn => invoker.Invoke(null, kind, standIn)!;
    }

    private static IComparer<T> OrderOf<T>() => typeof(T) == typeof(string) ? (IComparer<T>)StringComparer.Ordinal : Comparer<T>.Default;

    private static IEnumerable<T> OfItems<T>(Type kind, List<T> items) => kind switch
    {
        _ when kind == typeof(FrozenSet<>) => items.ToFrozenSet(),
        _ when kind == typeof(ReadOnlySet<>) => new ReadOnlySet<T>(items.ToHashSet()),
        _ when kind == typeof(ReadOnlyCollection<>) => items.AsReadOnly(),
        _ when kind == typeof(SortedSet<>) => new SortedSet<T>(items, OrderOf<T>()),
        _ when kind == typeof(ImmutableSortedSet<>) => items.ToImmutableSortedSet(OrderOf<T>()),
        _ => items.ToHashSet(),
    };

    private static IReadOnlyDictionary<TKey, TValue> OfPairs<TKey, TValue>(Type kind, Dictionary<TKey, TValue> pairs)
        where TKey : notnull => kind switch
        {
            _ when kind == typeof(FrozenDictionary<,>) => pairs.ToFrozenDictionary(),
            _ when kind == typeof(ReadOnlyDictionary<,>) => pairs.AsReadOnly(),
            _ when kind == typeof(SortedDictionary<,>) => new SortedDictionary<TKey, TValue>(pairs, OrderOf<TKey>()),
            _ when kind == typeof(SortedList<,>) => new SortedList<TKey, TValue>(pairs, OrderOf<TKey>()),
            _ when kind == typeof(ImmutableSortedDictionary<,>) => pairs.ToImmutableSortedDictionary(OrderOf<TKey>()),
            _ => pairs.ToImmutableDictionary(),
        };
}
