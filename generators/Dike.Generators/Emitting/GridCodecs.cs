using Dike.Generators.Models;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits the codecs of multi-dimensional arrays: the items as a list, row by row, then the length of each dimension.</summary>
internal static class GridCodecs
{
    private const string Marshal = "global::System.Runtime.InteropServices.MemoryMarshal";

    public static void Emit(CodecModel codec, CodecEmitter emitter)
    {
        CodecModel element = emitter.Part(codec, 0);
        string malformed = $"throw {emitter.Shared(codec, $"Malformed({Text(codec.ContractType)})")};";
        string[] sizes = [.. Enumerable.Range(0, codec.Rank).Select(dimension => "size" + Number(dimension))];

        var write = new CodeWriter();
        write.Line(emitter.WriteNumber(codec, "value?.Length ?? -1")).Open("if (value is not null)");
        write.Open($"foreach ({element.Type} item in value)").Line(emitter.WritePart(codec, 0, "item")).Close().Close().Line();

        var read = new CodeWriter();
        read.Line($"bool hasValue = {emitter.Shared(codec, $"TryReadLength(ref reader, {Number(element.MinimumSize)}, out int length)")};");
        read.Line($"var items = {SequenceReader.NewArray(element.Type, "hasValue ? length : 0")};");
        read.Open("for (int index = 0; index < length; index++)").Line($"items[index] = {emitter.ReadPart(codec, 0)};").Close().Line();
        for (int dimension = 0; dimension < codec.Rank; dimension++)
        {
            write.Line(emitter.WriteNumber(codec, $"value?.GetLength({Number(dimension)}) ?? 0"));
            read.Line($"uint {sizes[dimension]} = {emitter.Shared(codec, "ReadNumber<uint>(ref reader)")};");
        }

        // The runtime takes huge dimensions for a lack of memory even if another one is zero, and that would halt the replica.
        string extent = string.Join(" * ", sizes.Select(size => $"global::System.Math.Max(1d, {size})"));
        read.Open($"if ({extent} > global::System.Array.MaxLength || {string.Join(" * ", sizes)} != items.Length)").Line(malformed).Close().Line();
        read.Line($"var grid = {SequenceReader.NewArray(element.Type, string.Join(", ", sizes))};");
        string first = $"ref global::System.Runtime.CompilerServices.Unsafe.As<byte, {element.Type}>(ref {Marshal}.GetArrayDataReference(grid))";
        read.Line($"global::System.MemoryExtensions.CopyTo(items, {Marshal}.CreateSpan({first}, grid.Length));");
        emitter.EmitPair(codec, write.ToBody(), read.Line("return hasValue ? grid : null;").ToBody());
    }
}
