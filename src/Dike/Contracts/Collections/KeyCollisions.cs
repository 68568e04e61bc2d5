using System.Globalization;
using MemoryPack;

namespace Dike;

// The refusal of stored keys that this build takes for equal, in any set or dictionary.
public static partial class StateCollections
{
    private const string CollisionMark = "Dike.Collision";
    private const int LongestKeyShown = 100;

    /// <summary>The error of a reader that finds <c>key</c> among the <c>keys</c> that it has already read.</summary>
    public static Exception Collision<T>(string collection, T key, IEnumerable<T> keys, object comparer)
    {
        T? first = keys.FirstOrDefault(
            other => comparer is IEqualityComparer<T> hashed ? hashed.Equals(other, key) : ((IComparer<T>)comparer).Compare(other, key) == 0);
        return new MemoryPackSerializationException(
            $"The keys '{Show(first)}' and '{Show(key)}' of a {collection} compare as equal in this build, so one would be lost.")
        {
            Data = { [CollisionMark] = true },
        };
    }

    /// <summary>Whether it is such an error, and names no member yet.</summary>
    public static bool IsCollision(Exception error) => error.Data.Contains(CollisionMark);

    /// <summary>The same error with the member that holds the collection, and the ways out.</summary>
    public static Exception CollisionIn(string member, Exception error) => new MemoryPackSerializationException(
        $"Cannot load {member}. {error.Message} Keep the previous comparer or equality until a command has removed one of the keys. "
        + "Or rename the collection's member, add [RenamedFrom] to it, and merge the keys in a [Migrate] method that takes the old collection.");

    private static string? Show<T>(T key)
    {
        string? text = Convert.ToString(key, CultureInfo.InvariantCulture);
        return text?.Length > LongestKeyShown ? text[..LongestKeyShown] + "..." : text;
    }
}
