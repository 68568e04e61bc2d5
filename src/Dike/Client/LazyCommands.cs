using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Dike.Client;

/// <summary>
/// Looks in what a transaction's delegate returned for a lazy sequence that would add commands too late. Only running a sequence shows that,
/// so one that refers to the transaction is run against the closed builder. Other sequences are not touched.
/// </summary>
internal sealed class LazyCommands(TransactionBuilder builder)
{
    public const string Refusal =
        "The delegate of a transaction returned a lazy sequence or an unfinished task, whose commands would be left out. Nothing was sent. "
        + "End a sequence with ToList(), and await before the transaction.";

    /// <summary>Bounds each walk, because a result may refer to any part of the application.</summary>
    private const int MaxObjects = 16_384;

    private int _itemsLeft = 4 * MaxObjects;

    public bool AreIn(object? result)
    {
        builder.Close();

        // LINQ's iterators are their own enumerators.
        return result is IEnumerator || Walk(result, ContentOf).Any(part => builder.HasLateCommand || IsUnfinished(part)) || builder.HasLateCommand;
    }

    private static IEnumerable<object> Walk(object? root, Func<object, IEnumerable<object?>> partsOf)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var open = new Queue<IEnumerable<object?>>([[root]]);
        while (seen.Count < MaxObjects && open.TryDequeue(out IEnumerable<object?>? parts))
        {
            foreach (object value in parts.OfType<object>().Where(part => part is not (IConvertible or MemberInfo or Pointer) && seen.Add(part)))
            {
                yield return value;
                open.Enqueue(partsOf(value));
            }
        }
    }

    private static IEnumerable<object?> ReferencesOf(object value) => value switch
    {
        Delegate function => [function.Target],
        ITuple tuple => Enumerable.Range(0, tuple.Length).Select(index => tuple[index]),
        Array array => array.GetType().GetElementType()!.IsPrimitive ? [] : array.Cast<object?>().Take(MaxObjects / 16),
        _ => value.GetType().Assembly == typeof(LazyCommands).Assembly ? [] : FieldsOf(value),
    };

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Fields without metadata are skipped; DIKE0078 warns at build time.")]
    private static List<object?> FieldsOf(object value)
    {
        const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        List<object?> values = [];
        for (Type? type = value.GetType(); type is not null; type = type.BaseType)
        {
            values.AddRange(type.GetFields(Own).Where(field => !field.FieldType.IsPrimitive).Select(field => field.GetValue(value)));
        }

        return values;
    }

    private static bool IsUnfinished(object value) => value is Task { IsCompleted: false } && NamesResult(value.GetType());

    private static bool NamesResult(Type type) =>
        type.IsGenericType && (type.GetGenericTypeDefinition() == typeof(TransactionResult<>) || type.GenericTypeArguments.Any(NamesResult));

    private static bool IsLazy(object value) => value is IEnumerator || value.GetType().Namespace == typeof(Enumerable).Namespace;

    /// <summary>Native AOT hides the fields of closures and collections.</summary>
    private static bool MayReferToTransaction(object value) => RuntimeFeature.IsDynamicCodeSupported
        ? Walk(value, ReferencesOf).Any(part => part is IDikeTransaction or KeyChannel { Transaction: not null })
        : IsLazy(value) || value is ICollection;

    private IEnumerable<object?> ContentOf(object value) => value switch
    {
        Delegate => [],
        IEnumerable when !MayReferToTransaction(value) => [],
        IEnumerable items => IsLazy(value) || value is Array ? ItemsOf(items) : ItemsOf(items).Concat(ReferencesOf(value)),
        _ => ReferencesOf(value),
    };

    private List<object?> ItemsOf(IEnumerable sequence)
    {
        List<object?> items = [];
        try
        {
            foreach (object? item in ((sequence as IDictionary)?.Values ?? sequence).Cast<object?>().Take(Math.Min(_itemsLeft, MaxObjects)))
            {
                _itemsLeft--;
                items.Add(item);
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // It has added a command, which the builder notes, or needs something that is there only after the commit.
        }

        return items;
    }
}
