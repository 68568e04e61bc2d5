using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>For generated code: calls a converter, which only a type parameter can where that implements a member explicitly or not at all, and names it in what it throws.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Surrogates
{
    /// <summary>What is written for a value.</summary>
    /// <typeparam name="TConverter">The converter.</typeparam>
    /// <typeparam name="TValue">The type of the values.</typeparam>
    /// <typeparam name="TSurrogate">The type that is written.</typeparam>
    /// <param name="value">The value.</param>
    /// <returns>Its surrogate.</returns>
    /// <exception cref="MemoryPackSerializationException">The converter throws.</exception>
    public static TSurrogate Of<TConverter, TValue, TSurrogate>(TValue value)
        where TConverter : ISurrogateConverter<TValue, TSurrogate>
    {
        try
        {
            return TConverter.ToSurrogate(value);
        }
        catch (Exception failure) when (!ProcessFailure.Is(failure))
        {
            throw Failed<TConverter>($"cannot write a value of {typeof(TValue).Name}{(typeof(TValue).IsValueType ? ", perhaps one that was never assigned" : "")}", failure);
        }
    }

    /// <summary>The value that a surrogate stands for.</summary>
    /// <typeparam name="TConverter">The converter.</typeparam>
    /// <typeparam name="TValue">The type of the values.</typeparam>
    /// <typeparam name="TSurrogate">The type that is written.</typeparam>
    /// <param name="surrogate">What was read.</param>
    /// <returns>The value.</returns>
    /// <exception cref="MemoryPackSerializationException">The converter throws, or gives null.</exception>
    public static TValue ValueOf<TConverter, TValue, TSurrogate>(TSurrogate surrogate)
        where TConverter : ISurrogateConverter<TValue, TSurrogate>
    {
        TValue value;
        try
        {
            value = TConverter.FromSurrogate(surrogate);
        }
        catch (Exception failure) when (!ProcessFailure.Is(failure))
        {
            throw Failed<TConverter>($"cannot make a value of {typeof(TValue).Name}", failure);
        }

        return value ?? throw new MemoryPackSerializationException($"{typeof(TConverter).Name} gives null for a surrogate. Have it give a {typeof(TValue).Name}, or throw.");
    }

    /// <summary>Refuses a value that would come back as another one.</summary>
    /// <typeparam name="TConverter">The converter.</typeparam>
    /// <typeparam name="TValue">The type of the values.</typeparam>
    /// <typeparam name="TSurrogate">The type that is written.</typeparam>
    /// <param name="value">The value.</param>
    /// <param name="surrogate">What was written for it.</param>
    /// <exception cref="MemoryPackSerializationException">It would, or the converter throws.</exception>
    public static void Require<TConverter, TValue, TSurrogate>(TValue value, TSurrogate surrogate)
        where TConverter : ISurrogateConverter<TValue, TSurrogate>
    {
        TValue converted = ValueOf<TConverter, TValue, TSurrogate>(surrogate);
        bool areEqual;
        try
        {
            areEqual = TConverter.AreEqual(value, converted);
        }
        catch (Exception failure) when (!ProcessFailure.Is(failure))
        {
            throw Failed<TConverter>($"cannot compare two values of {typeof(TValue).Name}", failure);
        }

        if (!areEqual)
        {
            throw new MemoryPackSerializationException(
                $"A value of {typeof(TValue).Name} comes back from {typeof(TConverter).Name} as one that is not equal. Have the surrogate hold all of it, or, if Equals cannot tell, give the converter an AreEqual.");
        }
    }

    private static MemoryPackSerializationException Failed<TConverter>(string what, Exception failure) => new($"{typeof(TConverter).Name} {what}: {failure.GetType()}: {failure.Message}", failure);
}
