using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>For generated code: calls converters, which only a type parameter can where they implement a member explicitly or not at all.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Surrogates
{
    /// <summary>What is written for a value.</summary>
    /// <typeparam name="TConverter">The converter.</typeparam>
    /// <typeparam name="TValue">The type of the value.</typeparam>
    /// <typeparam name="TSurrogate">The type that is written.</typeparam>
    /// <param name="value">The value.</param>
    /// <returns>Its surrogate.</returns>
    /// <exception cref="MemoryPackSerializationException">Another value would come back.</exception>
    public static TSurrogate Of<TConverter, TValue, TSurrogate>(TValue value)
        where TConverter : ISurrogateConverter<TValue, TSurrogate>
    {
        TSurrogate surrogate = TConverter.ToSurrogate(value);
        return TConverter.AreEqual(value, ValueOf<TConverter, TValue, TSurrogate>(surrogate)) ? surrogate : throw new MemoryPackSerializationException(
            $"A value of {typeof(TValue).Name} comes back from {typeof(TConverter).Name} as one that is not equal. Have the surrogate hold all of it, or, if Equals cannot tell, give the converter an AreEqual.");
    }

    /// <summary>The value that a surrogate stands for.</summary>
    /// <typeparam name="TConverter">The converter.</typeparam>
    /// <typeparam name="TValue">The type of the value.</typeparam>
    /// <typeparam name="TSurrogate">The type that is written.</typeparam>
    /// <param name="surrogate">What was read.</param>
    /// <returns>The value.</returns>
    /// <exception cref="MemoryPackSerializationException">The converter gives null.</exception>
    public static TValue ValueOf<TConverter, TValue, TSurrogate>(TSurrogate surrogate)
        where TConverter : ISurrogateConverter<TValue, TSurrogate> =>
        TConverter.FromSurrogate(surrogate) ?? throw new MemoryPackSerializationException($"{typeof(TConverter).Name} gives null for a surrogate. Have it give a {typeof(TValue).Name}, or throw.");
}
