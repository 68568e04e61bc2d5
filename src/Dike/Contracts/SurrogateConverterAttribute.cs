namespace Dike;

/// <summary>Has all state machines of this project use a converter, in their arguments, results and states.</summary>
/// <param name="converter">
/// A class of this project that implements <see cref="ISurrogateConverter{TValue, TSurrogate}"/>, once or for several types. A generic one, <c>typeof(OptionConverter&lt;&gt;)</c>, serves
/// a generic type with the same type parameters.
/// </param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
public sealed class SurrogateConverterAttribute(Type converter) : Attribute
{
    /// <summary>The converter.</summary>
    public Type Converter { get; } = converter;
}
