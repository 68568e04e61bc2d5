namespace Dike;

/// <summary>
/// Lets a type be data that the serializer cannot write by itself, such as one of a package: a surrogate is written in its place. Name the converter with <see cref="SurrogateConverterAttribute"/>.
/// </summary>
/// <typeparam name="TValue">The type, exactly as parameters, results and members declare it. Null is written without the converter, the <c>default</c> of a struct is not.</typeparam>
/// <typeparam name="TSurrogate">What is written: anything that the serializer takes.</typeparam>
/// <remarks>
/// A converter is handler code: it must be deterministic, and read for ever what it has once written. Each value that is written is converted back, and refused unless that gives an equal one.
/// If a converter throws, the call or the command fails.
/// </remarks>
public interface ISurrogateConverter<TValue, TSurrogate>
{
    /// <summary>Gives all that a value is, and changes nothing.</summary>
    /// <param name="value">The value; never null.</param>
    /// <returns>What is written for it.</returns>
    static abstract TSurrogate ToSurrogate(TValue value);

    /// <summary>Makes a value again, and changes nothing.</summary>
    /// <param name="surrogate">What was written, or what <see cref="ToSurrogate"/> has just given. In an argument it is whatever the caller has sent.</param>
    /// <returns>The value; never null.</returns>
    static abstract TValue FromSurrogate(TSurrogate surrogate);

    /// <summary>Whether nothing was lost. By default <see cref="EqualityComparer{T}.Default"/> is asked, so a class that goes by its identity, or by an id, needs another answer.</summary>
    /// <param name="value">What is to be written.</param>
    /// <param name="converted">What has come back from its surrogate.</param>
    /// <returns>True if the one is as good as the other.</returns>
    static virtual bool AreEqual(TValue value, TValue converted) => EqualityComparer<TValue>.Default.Equals(value, converted);
}
