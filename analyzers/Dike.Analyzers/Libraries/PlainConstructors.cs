using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Dike.Generators.Identity;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>Recognizes a compiled constructor that only stores arguments, constants and empty collections, as that of a plain record does.</summary>
internal static class PlainConstructors
{
    private const int MaxDepth = 8;

    public static bool Contain(ISymbol member, Compilation compilation)
    {
        if (member is not IMethodSymbol { MethodKind: MethodKind.Constructor, MetadataToken: not 0 }
            || compilation.GetMetadataReference(member.ContainingAssembly) is not PortableExecutableReference { FilePath: { } path })
        {
            return false;
        }

        try
        {
            using PEReader? image = EmbeddedSources.Open(path) is { } file ? new(file) : null;
            return image is not null && IsPlain(MetadataTokens.EntityHandle(member.MetadataToken), image, depth: 0);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or BadImageFormatException)
        {
            return false;
        }
    }

    private static bool IsPlain(EntityHandle used, PEReader image, int depth)
    {
        MetadataReader metadata = image.GetMetadataReader();
        if (used.Kind == HandleKind.MemberReference)
        {
            MemberReference member = metadata.GetMemberReference((MemberReferenceHandle)used);
            return LibraryScreen.PathOf(member, metadata) switch
            {
                "System.Object..ctor" or "System.String.Empty" => true,
                "System.Collections.Generic.List`1..ctor" or "System.Collections.Generic.Dictionary`2..ctor"
                    or "System.Collections.Generic.HashSet`1..ctor" => metadata.GetBlobBytes(member.Signature)[1] == 0,
                _ => false,
            };
        }

        if (used.Kind != HandleKind.MethodDefinition || depth == MaxDepth
            || metadata.GetMethodDefinition((MethodDefinitionHandle)used).RelativeVirtualAddress is not (> 0 and int address))
        {
            return false;
        }

        for (BlobReader body = image.GetMethodBody(address).GetILReader(); body.RemainingBytes > 0;)
        {
            OpCode code = Instructions.ReadCode(ref body);
            if (code.Name is "call" or "newobj" or "ldsfld")
            {
                if (!IsPlain(MetadataTokens.EntityHandle(body.ReadInt32()), image, depth + 1))
                {
                    return false;
                }
            }
            else if (code.Name.Split('.')[0] is "nop" or "ldarg" or "ldc" or "conv" or "ldstr" or "ldnull" or "stfld" or "ret")
            {
                Instructions.ReadBytes(code, ref body);
            }
            else
            {
                return false;
            }
        }

        return true;
    }
}
