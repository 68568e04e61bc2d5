using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Dike.Generators.Identity;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Arguments;

/// <summary>Reads the IL of constructors in another assembly. Metadata does not show what a record's initializers do.</summary>
internal static class CompiledConstructors
{
    private const string SetterPrefix = "set_";

    /// <summary>As <see cref="SourceConstructors.OnlyStores"/>, for all of them. Null if their instructions cannot be read.</summary>
    public static bool? OnlyStore(INamedTypeSymbol level, IMethodSymbol[] constructors, HashSet<string> stored, Compilation compilation)
    {
        if (!WholeTypes.IsSeen(level)
            || compilation.GetMetadataReference(level.ContainingAssembly) is not PortableExecutableReference { FilePath: { Length: > 0 } path })
        {
            return null;
        }

        try
        {
#pragma warning disable RS1035 // The file is an input of the compilation, but the compiler shows generators no method bodies.
            using var image = new PEReader(File.OpenRead(path));
#pragma warning restore RS1035

            // The default constructor of a struct is in no assembly.
            return constructors.Where(constructor => constructor.MetadataToken != 0)
                .All(constructor => OnlyStores(constructor, level.IsValueType, Read(image, constructor.MetadataToken), stored));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BadImageFormatException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>C# compiles the initializers, then the call of another constructor, then the body. Only the body can see the object.</summary>
    private static bool OnlyStores(IMethodSymbol constructor, bool isOfStruct, List<Instruction> code, HashSet<string> stored)
    {
        int call = code.FindIndex(one => one is { Name: "call", Member: ".ctor" });
        if (isOfStruct && !code.Take(call).All(one => one.IsSimpleLoad))
        {
            call = -1;
        }

        HashSet<int> used = [];
        for (int index = 0; index < code.Count; index++)
        {
            if (IsStore(index))
            {
                used.Add(code[index + 1].Argument);
                index += 2;
            }
            else if (index < call && code[index].Argument > 0)
            {
                used.Add(code[index].Argument);
                if (!code.Take(call).Skip(index).All(one => one.IsSimpleLoad))
                {
                    return false;
                }
            }
            else if (index > call && code[index].Name != "ret")
            {
                return false;
            }
        }

        return used.Count == constructor.Parameters.Length;

        bool IsStore(int start) => start + 2 < code.Count
            && code[start] is { Argument: 0, IsSimpleLoad: true }
            && code[start + 1] is { Argument: > 0, IsSimpleLoad: true } value
            && code[start + 2].Target is { } member && stored.Contains(member)
            && member.Equals(constructor.Parameters[value.Argument - 1].Name, StringComparison.OrdinalIgnoreCase);
    }

    private static List<Instruction> Read(PEReader image, int token)
    {
        MetadataReader metadata = image.GetMetadataReader();
        MethodDefinition method = metadata.GetMethodDefinition((MethodDefinitionHandle)MetadataTokens.EntityHandle(token));
        List<Instruction> code = [];
        for (BlobReader body = image.GetMethodBody(method.RelativeVirtualAddress).GetILReader(); body.RemainingBytes > 0;)
        {
            OpCode operation = Instructions.ReadCode(ref body);
            if (operation.OperandType is OperandType.InlineMethod or OperandType.InlineField)
            {
                code.Add(new(operation.Name, Argument: -1, NameOf(MetadataTokens.EntityHandle(body.ReadInt32()), metadata)));
            }
            else if (operation != OpCodes.Nop)
            {
                code.Add(new(operation.Name, ArgumentOf(operation.Name, Instructions.ReadBytes(operation, ref body)), Member: ""));
            }
        }

        return code;
    }

    /// <summary>The argument that an instruction loads, stores or takes the address of; otherwise -1. The object itself is 0.</summary>
    private static int ArgumentOf(string operation, byte[] operand)
    {
        if (!operation.StartsWith("ldarg", StringComparison.Ordinal) && !operation.StartsWith("starg", StringComparison.Ordinal))
        {
            return -1;
        }

        return operand.Length switch
        {
            0 => operation[operation.Length - 1] - '0',
            1 => operand[0],
            _ => operand[0] | (operand[1] << 8),
        };
    }

    private static string NameOf(EntityHandle member, MetadataReader metadata) => member.Kind switch
    {
        HandleKind.MethodDefinition => metadata.GetString(metadata.GetMethodDefinition((MethodDefinitionHandle)member).Name),
        HandleKind.FieldDefinition => metadata.GetString(metadata.GetFieldDefinition((FieldDefinitionHandle)member).Name),
        HandleKind.MemberReference => metadata.GetString(metadata.GetMemberReference((MemberReferenceHandle)member).Name),
        _ => "",
    };

    private sealed record Instruction(string Name, int Argument, string Member)
    {
        /// <summary>Whether it loads an argument or a constant.</summary>
        public bool IsSimpleLoad => Name.Split('.')[0] is "ldarg" or "ldc" or "ldstr" or "ldnull";

        /// <summary>The field or property that it sets, if any.</summary>
        public string? Target => Name switch
        {
            "stfld" when Member.EndsWith(HiddenFields.Backing, StringComparison.Ordinal) =>
                Member.Substring(1, Member.Length - 1 - HiddenFields.Backing.Length),
            "stfld" => Member,
            "call" or "callvirt" when Member.StartsWith(SetterPrefix, StringComparison.Ordinal) => Member.Substring(SetterPrefix.Length),
            _ => null,
        };
    }
}
