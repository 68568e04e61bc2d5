using System.Reflection.Emit;
using System.Reflection.Metadata;

namespace Dike.Generators.Identity;

/// <summary>Reads the IL of a method's body. The analyzers compile this file too.</summary>
internal static class Instructions
{
    private const byte TwoBytes = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(field => field.GetValue(null)).OfType<OpCode>().ToDictionary(code => code.Value);

    public static OpCode ReadCode(ref BlobReader body)
    {
        byte first = body.ReadByte();
        return Codes[first == TwoBytes ? unchecked((short)((first << 8) | body.ReadByte())) : first];
    }

    /// <summary>Reads the operand of an instruction as it is.</summary>
    public static byte[] ReadBytes(OpCode code, ref BlobReader body)
    {
        int length = code.OperandType switch
        {
            OperandType.InlineNone => 0,
            OperandType.ShortInlineBrTarget or OperandType.ShortInlineVar or OperandType.ShortInlineI => 1,
            OperandType.InlineVar => 2,
            OperandType.InlineI8 or OperandType.InlineR => sizeof(long),
            OperandType.InlineSwitch => body.ReadInt32() * sizeof(int),
            _ => sizeof(int),
        };
        return body.ReadBytes(length);
    }
}
