using System.Collections.Immutable;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Text;
using System.Text.RegularExpressions;

namespace Dike.Generators.Identity;

/// <summary>
/// A compiled method, instruction by instruction, with names in place of metadata tokens. So the rest of its library does not affect it.
/// The names of helpers and those that the compiler makes stand between two <see cref="Fence"/>s, for <see cref="NumberNames"/>.
/// </summary>
internal sealed class MethodText : ISignatureTypeProvider<string, object?>
{
    private const string Fence = "\u0001";

    private static readonly Regex Fenced = new($"{Fence}[^{Fence}]*{Fence}");

    private readonly LibraryMethods _library;
    private readonly MetadataReader _metadata;

    public MethodText(LibraryMethods library, MethodDefinitionHandle method, MethodBodyBlock? body)
    {
        _library = library;
        _metadata = library.Metadata;
        var text = new StringBuilder(Describe(method));
        if (body is not null)
        {
            for (BlobReader code = body.GetILReader(); code.RemainingBytes > 0;)
            {
                OpCode instruction = Instructions.ReadCode(ref code);
                text.Append(';').Append(instruction.Name).Append(' ').Append(ReadOperand(instruction, ref code));
            }

            foreach (ExceptionRegion region in body.ExceptionRegions)
            {
                int[] places = [region.TryOffset, region.TryLength, region.HandlerOffset, region.HandlerLength, region.FilterOffset];
                text.Append($";{region.Kind} {string.Join(" ", places.Select(place => PieceReader.Format(place)))} {Describe(region.CatchType)}");
            }

            // Debug keeps locals of types that Release never names, and both builds must reach the same methods.
            int named = Types.Count;
            text.Append(';').Append(Describe(body.LocalSignature));
            Types.RemoveRange(named, Types.Count - named);
        }

        Text = text.ToString();
    }

    public string Text { get; }

    /// <summary>The types of libraries that it names.</summary>
    public List<LibraryMember> Types { get; } = [];

    /// <summary>What stands for a member whose name cannot matter. It is the same for all overloads.</summary>
    public static string NamelessOf(string type, string member) => $"{Fence}{type}.{member}{Fence}";

    public static string NameOf(string type) => type.Contains('<') ? Fence + type + Fence : type;

    /// <summary>Replaces each fenced name by the place of its first use, so that a rename does not count and a swap of two uses does.</summary>
    public static string NumberNames(string text)
    {
        Dictionary<string, string> numbers = [];
        return Fenced.Replace(text, name =>
        {
            if (!numbers.TryGetValue(name.Value, out string? number))
            {
                number = "#" + PieceReader.Format(numbers.Count);
                numbers.Add(name.Value, number);
            }

            return number;
        });
    }

    public string GetTypeFromDefinition(MetadataReader reader, TypeDefinitionHandle handle, byte rawTypeKind) => Describe(handle);

    public string GetTypeFromReference(MetadataReader reader, TypeReferenceHandle handle, byte rawTypeKind) => Describe(handle);

    public string GetTypeFromSpecification(MetadataReader reader, object? context, TypeSpecificationHandle handle, byte rawTypeKind) =>
        Describe(handle);

    public string GetPrimitiveType(PrimitiveTypeCode typeCode) => typeCode.ToString();

    public string GetSZArrayType(string elementType) => elementType + "[]";

    public string GetArrayType(string elementType, ArrayShape shape) => $"{elementType}[{PieceReader.Format(shape.Rank)}]";

    public string GetByReferenceType(string elementType) => elementType + "&";

    public string GetPointerType(string elementType) => elementType + "*";

    public string GetPinnedType(string elementType) => elementType;

    public string GetModifiedType(string modifier, string unmodifiedType, bool isRequired) => unmodifiedType;

    public string GetFunctionPointerType(MethodSignature<string> signature) => Describe(signature);

    public string GetGenericInstantiation(string genericType, ImmutableArray<string> typeArguments) => genericType + List(typeArguments);

    public string GetGenericMethodParameter(object? context, int index) => "!!" + PieceReader.Format(index);

    public string GetGenericTypeParameter(object? context, int index) => "!" + PieceReader.Format(index);

    private static string List(ImmutableArray<string> types) => $"({string.Join(",", types)})";

    private static string Describe(MethodSignature<string> signature) =>
        $"{(signature.Header.IsInstance ? "instance" : "static")}{List(signature.ParameterTypes)}{signature.ReturnType}";

    private string ReadOperand(OpCode instruction, ref BlobReader code)
    {
        switch (instruction.OperandType)
        {
            case OperandType.InlineString:
                // As bytes, so that no string can pass for a fence or an instruction.
                string value = _metadata.GetUserString((UserStringHandle)MetadataTokens.Handle(code.ReadInt32()));
                return Convert.ToBase64String([.. value.SelectMany(letter => new[] { (byte)letter, (byte)(letter >> 8) })]);
            case OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineTok or OperandType.InlineType or OperandType.InlineSig:
                return Describe(MetadataTokens.EntityHandle(code.ReadInt32()));
            default:
                return Convert.ToBase64String(Instructions.ReadBytes(instruction, ref code));
        }
    }

    private string Describe(EntityHandle handle)
    {
        switch (handle.Kind)
        {
            case var _ when handle.IsNil:
                return "";
            case HandleKind.TypeDefinition or HandleKind.TypeReference:
                (string assembly, string type) = _library.NameOf(handle);
                if (assembly.Length > 0)
                {
                    Types.Add(LibraryMember.OfType(assembly, type));
                }

                return NameOf(type);
            case HandleKind.TypeSpecification:
                return _metadata.GetTypeSpecification((TypeSpecificationHandle)handle).DecodeSignature(this, null);
            case HandleKind.MethodSpecification:
                MethodSpecification generic = _metadata.GetMethodSpecification((MethodSpecificationHandle)handle);
                return Describe(generic.Method) + List(generic.DecodeSignature(this, null));
            case HandleKind.MethodDefinition:
                MethodDefinition method = _metadata.GetMethodDefinition((MethodDefinitionHandle)handle);
                return Describe(method.GetDeclaringType(), method.Name, method.Signature);
            case HandleKind.FieldDefinition:
                FieldDefinition field = _metadata.GetFieldDefinition((FieldDefinitionHandle)handle);
                return Describe(field.GetDeclaringType(), field.Name, field.Signature);
            case HandleKind.MemberReference:
                MemberReference reference = _metadata.GetMemberReference((MemberReferenceHandle)handle);
                return Describe(reference.Parent, reference.Name, reference.Signature);
            case HandleKind.StandaloneSignature:
                return Describe(_metadata.GetStandaloneSignature((StandaloneSignatureHandle)handle).Signature);
            default:
                return handle.Kind.ToString();
        }
    }

    private string Describe(EntityHandle owner, StringHandle name, BlobHandle signature)
    {
        (string assembly, string type) = _library.NameOf(owner);
        string member = _metadata.GetString(name);
        bool isNameless = _library.IsNameless(new(assembly, type, member, _library.CountParameters(signature)));
        return $"{Describe(owner)}::{(isNameless ? NamelessOf(type, member) : member)} {Describe(signature)}";
    }

    private string Describe(BlobHandle signature)
    {
        var decoder = new SignatureDecoder<string, object?>(this, _metadata, null);
        BlobReader reader = _metadata.GetBlobReader(signature);
        SignatureKind kind = reader.ReadSignatureHeader().Kind;
        reader.Reset();
        return kind switch
        {
            SignatureKind.Field => decoder.DecodeFieldSignature(ref reader),
            SignatureKind.LocalVariables => List(decoder.DecodeLocalSignature(ref reader)),
            _ => Describe(decoder.DecodeMethodSignature(ref reader)),
        };
    }
}
