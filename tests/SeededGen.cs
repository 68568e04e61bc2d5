using CsCheck;

namespace Dike;

/// <summary>Gives a property test the same inputs in every run. CsCheck's own seed fixes only the first of them.</summary>
internal static class SeededGen
{
    public static Gen<T> Seeded<T>(this Gen<T> gen) => new Numbered<T>(gen);

    private sealed class Numbered<T>(Gen<T> inner) : Gen<T>
    {
        // Spreads neighbouring numbers over the generator's whole state.
        private const ulong GoldenRatio = 0x9E3779B97F4A7C15;

        private uint _drawn;

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            // An input depends on its number alone, so it does not matter which thread draws it.
            uint number = Interlocked.Increment(ref _drawn);
            return inner.Generate(new PCG(number, unchecked(number * GoldenRatio)), min, out size);
        }
    }
}
