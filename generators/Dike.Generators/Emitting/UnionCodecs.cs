using Dike.Generators.Models;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>
/// Emits the codecs of MemoryPack's unions: its bytes, but without the table of formatters that it would look into at run time. Only the listed classes themselves are
/// values: of one derived from them a part would be lost.
/// </summary>
internal static class UnionCodecs
{
    public static void Emit(CodecModel codec, CodecEmitter emitter)
    {
        var write = new CodeWriter();
        write.Open("if (value is null)").Line("writer.WriteNullUnionHeader();").Line("return;").Close().Line();
        var read = new CodeWriter();
        read.Open("if (!reader.TryReadUnionHeader(out ushort tag))").Line("return null;").Close().Line();
        read.Open("switch (tag)");
        for (int index = 0; index < codec.Parts.Count; index++)
        {
            string type = emitter.Part(codec, index).Type;
            string tag = codec.Parts[index].Member;
            write.Open($"if (((object)value).GetType() == typeof({type}))");
            write.Line($"writer.WriteUnionHeader({tag});").Line(emitter.WritePart(codec, index, $"({type})value")).Line("return;").Close().Line();
            read.Line($"case {tag}:").Line($"    return {emitter.ReadPart(codec, index)};");
        }

        string message = $"The class of a value is none of those that {codec.ContractType} lists with [MemoryPackUnion].";
        write.Line($"throw new {Malformed}({Text(message)});");
        read.Line("default:").Line($"    throw {emitter.Shared(codec, $"Malformed({Text(codec.ContractType)})")};").Close();
        emitter.EmitPair(codec, write.ToBody(), read.ToBody());
    }
}
