using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;

namespace Dike.Generators.Identity;

/// <summary>
/// What Debug and Release builds of a compiled method have in common: its constants, arithmetic, comparisons and the public members that it uses.
/// They differ in branches, locals and the constants -2 to 1, so it is compared only between a Debug and a Release build.
/// </summary>
internal sealed class MethodSummary
{
    public const string ConstantData = "<PrivateImplementationDetails>";

    private readonly LibraryMethods _library;

    public MethodSummary(LibraryMethods library, BlobReader body)
    {
        _library = library;
        while (body.RemainingBytes > 0)
        {
            OpCode code = Instructions.ReadCode(ref body);
            if ((ReadOperand(code, ref body) ?? MeaningOf(code.Name)) is { } fact)
            {
                Facts.Add(fact);
            }
        }
    }

    public SortedSet<string> Facts { get; } = new(StringComparer.Ordinal);

    public List<LibraryMember> Uses { get; } = [];

    /// <summary>An optimized build jumps on the opposite of a comparison, so a comparison and its opposite are one fact.</summary>
    private static string? MeaningOf(string code) => code switch
    {
        "cgt" or "bgt" or "bgt.s" or "ble" or "ble.s" => ">",
        "clt" or "blt" or "blt.s" or "bge" or "bge.s" => "<",
        "ldc.i4.2" or "ldc.i4.3" or "ldc.i4.4" or "ldc.i4.5" or "ldc.i4.6" or "ldc.i4.7" or "ldc.i4.8" => code.Substring("ldc.i4.".Length),
        _ => code.Split('.')[0] is "add" or "sub" or "mul" or "div" or "rem" or "neg" or "shl" or "shr" or "xor" ? code : null,
    };

    private static string? NumberOf(long value) => value is >= -2 and <= 1 ? null : PieceReader.Format(value);

    private string? ReadOperand(OpCode code, ref BlobReader body)
    {
        switch (code.OperandType)
        {
            case OperandType.ShortInlineI:
                return NumberOf(body.ReadSByte());
            case OperandType.InlineI:
                return NumberOf(body.ReadInt32());
            case OperandType.InlineI8:
                return NumberOf(body.ReadInt64());
            case OperandType.ShortInlineR:
                return PieceReader.Format(body.ReadSingle());
            case OperandType.InlineR:
                return PieceReader.Format(body.ReadDouble());
            case OperandType.InlineString:
                return PieceReader.Format(_library.Metadata.GetUserString((UserStringHandle)MetadataTokens.Handle(body.ReadInt32())));
            case OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineTok:
                return Use(MetadataTokens.EntityHandle(body.ReadInt32()), isStatic: code.Name.Contains("sfld"));
            default:
                Instructions.ReadBytes(code, ref body);
                return null;
        }
    }

    private string? Use(EntityHandle member, bool isStatic)
    {
        MetadataReader metadata = _library.Metadata;
        switch (member.Kind)
        {
            case HandleKind.MethodSpecification:
                return Use(metadata.GetMethodSpecification((MethodSpecificationHandle)member).Method, isStatic);
            case HandleKind.MethodDefinition:
                MethodDefinition method = metadata.GetMethodDefinition((MethodDefinitionHandle)member);
                bool isPublic = (method.Attributes & MethodAttributes.MemberAccessMask) == MethodAttributes.Public;
                return Use(method.GetDeclaringType(), method.Name, method.Signature, isStatic, isPublic);
            case HandleKind.FieldDefinition:
                FieldDefinition field = metadata.GetFieldDefinition((FieldDefinitionHandle)member);
                return Use(field.GetDeclaringType(), field.Name, field.Signature, isStatic, hasFixedName: true);
            case HandleKind.MemberReference:
                MemberReference reference = metadata.GetMemberReference((MemberReferenceHandle)member);
                return Use(reference.Parent, reference.Name, reference.Signature, isStatic, hasFixedName: true);
            default:
                return null;
        }
    }

    private string? Use(EntityHandle owner, StringHandle member, BlobHandle signature, bool isStatic, bool hasFixedName)
    {
        (string assembly, string type) = _library.NameOf(owner);
        string name = _library.Metadata.GetString(member);
        int parameters = _library.CountParameters(signature);
        if (assembly.Length > 0 && (parameters >= 0 || isStatic))
        {
            Uses.Add(new(assembly, type, name, parameters));
        }

        // The name of a constant array is the hash of its items. Other names that the compiler makes differ between builds.
        if (type == ConstantData && parameters < 0)
        {
            return name;
        }

        bool isOfCompiler = type.Contains('<') || name.Contains('<') || type.StartsWith("System.Runtime.CompilerServices.", StringComparison.Ordinal);
        bool isHelper = _library.IsNameless(new(assembly, type, name, parameters));
        return hasFixedName && !isOfCompiler && !isHelper && type != "System.Object" ? $"{type}.{name}" : null;
    }
}
