using System.Diagnostics;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Dike.Generators.Identity;

/// <summary>Tells a library that was compiled without optimization.</summary>
internal static class DebugBuilds
{
    /// <summary>
    /// The code must show it too. Debug and Release builds with equal code have the same revision, so they must get the same answer.
    /// </summary>
    public static bool IsOne(PEReader image, LibraryMethods library) =>
        library.Metadata.GetAssemblyDefinition().GetCustomAttributes().Any(attribute => DisablesOptimizations(library, attribute))
        && library.Metadata.MethodDefinitions.Select(method => library.Metadata.GetMethodDefinition(method).RelativeVirtualAddress)
            .Any(address => address != 0 && IsUnoptimized(image.GetMethodBody(address).GetILReader()));

    private static bool DisablesOptimizations(LibraryMethods library, CustomAttributeHandle attribute)
    {
        if (library.TypeOf(attribute) != "System.Diagnostics.DebuggableAttribute")
        {
            return false;
        }

        BlobReader arguments = library.Metadata.GetBlobReader(library.Metadata.GetCustomAttribute(attribute).Value);
        arguments.ReadUInt16();
        return ((DebuggableAttribute.DebuggingModes)arguments.ReadInt32()).HasFlag(DebuggableAttribute.DebuggingModes.DisableOptimizations);
    }

    /// <summary>Whether a body has a <c>nop</c>, or jumps to a <c>ret</c> where it could return.</summary>
    private static bool IsUnoptimized(BlobReader body)
    {
        while (body.RemainingBytes > 0)
        {
            OpCode code = Instructions.ReadCode(ref body);
            if (code == OpCodes.Nop || (code == OpCodes.Br_S && JumpsToReturn(body)))
            {
                return true;
            }

            Instructions.ReadBytes(code, ref body);
        }

        return false;
    }

    private static bool JumpsToReturn(BlobReader operand)
    {
        int distance = operand.ReadSByte();
        operand.Offset += distance;
        return Instructions.ReadCode(ref operand) == OpCodes.Ret;
    }
}
