using System.Globalization;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Emitting;

/// <summary>The names that generated code uses, fully qualified so that nothing in the user's code can change their meaning.</summary>
internal static class GeneratedNames
{
    public const string Writer = "global::MemoryPack.MemoryPackWriter<global::System.Buffers.ArrayBufferWriter<byte>>";
    public const string Reader = "global::MemoryPack.MemoryPackReader";
    public const string Malformed = "global::MemoryPack.MemoryPackSerializationException";
    public const string SharedObjects = "global::Dike.SharedObjects";
    public const string TaskType = "global::System.Threading.Tasks.Task";
    public const string TokenType = "global::System.Threading.CancellationToken";
    public const string GeneratedCode = "[global::System.CodeDom.Compiler.GeneratedCodeAttribute(\"Dike.Generators\", \"0.2\")]";
    public const string HiddenFromEditor =
        "[global::System.ComponentModel.EditorBrowsableAttribute(global::System.ComponentModel.EditorBrowsableState.Never)]";
    public const string PrivateClass = KnownNames.PrivateClass;

    /// <summary>The attributes of generated code that users do not call. What is obsolete as an error may be named only by code that is obsolete itself.</summary>
    public static string MarksOf(MachineModel machine) => machine.NamesObsoleteError ? GeneratedCode + "\n[global::System.ObsoleteAttribute]" : GeneratedCode;

    public static string FieldAccessor(string field) =>
        $"[global::System.Runtime.CompilerServices.UnsafeAccessorAttribute(global::System.Runtime.CompilerServices.UnsafeAccessorKind.Field, Name = {Text(field)})]";

    public static string Number(uint tag) => "0x" + tag.ToString("x8", CultureInfo.InvariantCulture) + "u";

    public static string Suffix(uint tag) => tag.ToString("x8", CultureInfo.InvariantCulture);

    public static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);

    public static string Text(string value) => SymbolDisplay.FormatLiteral(value, quote: true);
}
