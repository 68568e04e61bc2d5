using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Dike.Compatibility;
using Dike.Generators.Identity;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Blocks;

/// <summary>An await as the engine sees it when its method suspends.</summary>
/// <param name="Method">The name under which the engine looks for its list.</param>
/// <param name="MayAwaitInFinally">See <see cref="BlockLists.Narrow"/>.</param>
/// <param name="Number">The state in which the method suspends.</param>
/// <param name="Statement">The first node of the statement, condition or clause that has the await.</param>
internal sealed record CompiledAwait(string Method, bool MayAwaitInFinally, int Number, SyntaxNode Statement);

/// <summary>Reads what the compiler states about each await: where the method suspends, under which number, and for which statement.</summary>
internal static class CompiledAwaits
{
    /// <summary>"Async Method Stepping Information" in the format of portable PDBs.</summary>
    private static readonly Guid SteppingInformation = new("54FD2AC5-E925-401A-9C2A-F94F171072F8");

    /// <param name="assembly">The assembly.</param>
    /// <param name="pdb">Its portable PDB.</param>
    /// <param name="files">The files whose awaits it returns, by their names in the PDB.</param>
    public static List<CompiledAwait> Read(Stream assembly, Stream pdb, Dictionary<string, SyntaxTree> files)
    {
        using var image = new PEReader(assembly);
        using var provider = MetadataReaderProvider.FromPortablePdbStream(pdb);
        MetadataReader metadata = image.GetMetadataReader();
        MetadataReader symbols = provider.GetMetadataReader();
        List<CompiledAwait> found = [];
        foreach (CustomDebugInformation stepping in symbols.CustomDebugInformation.Select(symbols.GetCustomDebugInformation)
            .Where(one => symbols.GetGuid(one.Kind) == SteppingInformation))
        {
            var handle = (MethodDefinitionHandle)stepping.Parent;
            SequencePoint[] points = [.. symbols.GetMethodDebugInformation(handle).GetSequencePoints().Where(point => !point.IsHidden)];
            if (points.Length == 0 || !files.TryGetValue(symbols.GetString(symbols.GetDocument(points[0].Document).Name), out SyntaxTree? file))
            {
                continue;
            }

            MethodDefinition moveNext = metadata.GetMethodDefinition(handle);
            TypeDefinition stateMachine = metadata.GetTypeDefinition(moveNext.GetDeclaringType());
            string name = NameOf(stateMachine, metadata);
            bool mayAwaitInFinally = stateMachine.GetFields().Any(one => MayHoldException(metadata.GetFieldDefinition(one), metadata));
            MethodBodyBlock body = image.GetMethodBody(moveNext.RelativeVirtualAddress);
            List<int> offsets = YieldOffsets(symbols.GetBlobReader(stepping.Value));
            foreach (SequencePoint point in points)
            {
                int end = points.Select(next => next.Offset).Where(next => next > point.Offset).DefaultIfEmpty(int.MaxValue).Min();
                TextSpan span = SpanOf(point, file.GetText());
                SyntaxNode statement = file.GetRoot().FindToken(span.Start).Parent!;

                // Any further awaits are left over from unreachable code, whose statement has lost its sequence point.
                int written = file.GetRoot().DescendantTokens(span).Count(token => IsAwait(token) && span.Contains(token.Span));
                foreach (int offset in offsets.Where(one => one >= point.Offset && one < end).Take(written))
                {
                    found.Add(new CompiledAwait(name, mayAwaitInFinally, NumberAt(body.GetILReader(), point.Offset, offset), statement));
                }
            }
        }

        return found;
    }

    private static bool IsAwait(SyntaxToken token) => token.IsKind(SyntaxKind.AwaitKeyword);

    private static TextSpan SpanOf(SequencePoint point, SourceText text) => TextSpan.FromBounds(
        text.Lines[point.StartLine - 1].Start + point.StartColumn - 1, text.Lines[point.EndLine - 1].Start + point.EndColumn - 1);

    /// <summary>After the offset of a handler, each await has the offsets at which it suspends and resumes, and the resuming method.</summary>
    private static List<int> YieldOffsets(BlobReader stepping)
    {
        List<int> offsets = [];
        stepping.ReadInt32();
        while (stepping.RemainingBytes > 0)
        {
            offsets.Add(stepping.ReadInt32());
            stepping.ReadInt32();
            stepping.ReadCompressedInteger();
        }

        return offsets;
    }

    /// <summary>Just before it suspends, a method stores a constant as its state.</summary>
    private static int NumberAt(BlobReader body, int statement, int yieldOffset)
    {
        int? number = null;
        OpCode code = OpCodes.Nop;
        for (body.Offset = statement; body.Offset < yieldOffset;)
        {
            code = Instructions.ReadCode(ref body);
            byte[] operand = Instructions.ReadBytes(code, ref body);
            if (code.Value >= OpCodes.Ldc_I4_0.Value && code.Value <= OpCodes.Ldc_I4_8.Value)
            {
                number = code.Value - OpCodes.Ldc_I4_0.Value;
            }
            else if (code == OpCodes.Ldc_I4_S || code == OpCodes.Ldc_I4)
            {
                number = operand.Select((part, index) => part << (8 * index)).Sum();
            }
        }

        if (code != OpCodes.Stfld || number is null)
        {
            throw new NotSupportedException("This compiler suspends an async method in an unknown way.");
        }

        return number.Value;
    }

    private static bool MayHoldException(FieldDefinition field, MetadataReader metadata)
    {
        BlobReader signature = metadata.GetBlobReader(field.Signature);
        signature.ReadSignatureHeader();
        return signature.ReadSignatureTypeCode() == SignatureTypeCode.Object && metadata.StringComparer.StartsWith(field.Name, "<");
    }

    private static string NameOf(TypeDefinition stateMachine, MetadataReader metadata)
    {
        Stack<string> owners = new();
        TypeDefinition outer = stateMachine;
        while (outer.IsNested)
        {
            outer = metadata.GetTypeDefinition(outer.GetDeclaringType());
            owners.Push(metadata.GetString(outer.Name));
        }

        return BlockLists.NameOf(metadata.GetString(outer.Namespace), owners, metadata.GetString(stateMachine.Name));
    }
}
