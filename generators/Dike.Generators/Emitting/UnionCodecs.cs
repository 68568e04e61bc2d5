using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>
/// Emits the codecs of unions and subclasses: MemoryPack's bytes, but without the table of formatters that it would look into at run time.
/// Only the listed classes themselves are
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
        string message = codec.IsInferredUnion
            ? $"The class of a value is no known implementation of {codec.ContractType}. Declare it in that project or in the machine's."
            : $"The class of a value is none of those that {codec.ContractType} lists with [MemoryPackUnion].";
        EmitCases(codec, emitter, write, read);
        emitter.EmitPair(codec, write.Line($"throw new {Malformed}({Text(message)});").ToBody(), read.ToBody());
    }

    /// <summary>The subclasses of a concrete class, as the union that they are written like.</summary>
    public static CodecModel OfSubclasses(CodecModel codec) => codec with { Form = TypeForm.Union, Parts = codec.Subclasses };

    /// <summary>Emits what comes before the members of a concrete class. A tag stands in the place of their count.</summary>
    public static void EmitSubclasses(CodecModel codec, CodecEmitter emitter, CodeWriter write, CodeWriter read)
    {
        if (codec.Subclasses.Count > 0)
        {
            write.Open($"if (((object)value).GetType() != typeof({codec.Type}))");
            write.Line($"global::Dike.SubclassScope.Check({Text(codec.ContractType)});").Close().Line();
            read.Open("if (reader.GetSpanReference(1) == 250 && reader.TryReadUnionHeader(out ushort tag))");
            EmitCases(OfSubclasses(codec), emitter, write, read);
            read.Close().Line();
        }
    }

    private static void EmitCases(CodecModel codec, CodecEmitter emitter, CodeWriter write, CodeWriter read)
    {
        read.Open("switch (tag)");
        for (int index = 0; index < codec.Parts.Count; index++)
        {
            string type = emitter.Part(codec, index).Type;
            string tag = Number((int)codec.Parts[index].Id);
            write.Open($"if (((object)value).GetType() == typeof({type}))");
            write.Line($"writer.WriteUnionHeader({tag});").Line(emitter.WritePart(codec, index, $"({type})value")).Line("return;").Close().Line();
            read.Line($"case {tag}:").Line($"    return {emitter.ReadPart(codec, index)};");
        }

        read.Line("default:").Line($"    throw {emitter.Shared(codec, $"Malformed({Text(codec.ContractType)})")};").Close();
    }
}
