using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>
/// Writers of text, XML and JSON, which take the host's culture and line end unless they are told others. They have no rows in the catalogue: a row would also stand for the writers that
/// users derive, and for each library that names such a member.
/// </summary>
internal static class TextWriters
{
    private const int DisableFormatting = 1;
    private const string Replace = "write ToString().ReplaceLineEndings(\"\\n\")";

    public static void AddCall(IMethodSymbol method, IOperation call, BodyCollector body)
    {
        if (method.Name is "Write" or "WriteLine" or "WriteLineAsync" && IsWriter(method.ContainingType) && call.Receiver() is { } writer && CreationsOf(writer, body) is { Length: > 0 } creations)
        {
            bool hasCulture = creations.All(Formatting.HasCulture);
            Formatting.AddArguments(method, call, body, hasCulture);
            if (!hasCulture && call is IMethodReferenceOperation && method.Parameters.FirstOrDefault() is { Type.IsValueType: true } value)
            {
                body.Summary.TypeUses.Add(new TypeUse(Behaviour.Format, value.Type, new Step(method, call.Syntax)));
            }

            if (method.Name != "Write" && !NamesLineEnd(call, IsWriter) && !AreReplaced(call, body))
            {
                AddLineEnd(new Step(method, call.Syntax), call, "set the writer's NewLine to \"\\n\"", body);
            }
        }
        else if (method.Name == "ToString" && IsXml(call.Receiver()?.Type) && !IsReplaced(call)
            && !(call.Given("SaveOptions") is { } options && body.Aliases.Variables.OnlyValueOf(options).ConstantValue.Value is int flags && (flags & DisableFormatting) != 0))
        {
            AddLineEnd(new Step(method, call.Syntax), call, Replace, body);
        }
    }

    public static void AddReference(IMemberReferenceOperation reference, BodyCollector body)
    {
        if (reference.Member is { Name: "Indent" or "Indented" or "WriteIndented", ContainingType: { Name: "XmlWriterSettings" or "JsonWriterOptions" or "JsonSerializerOptions" } type } && type.IsOfFramework()
            && reference.Assignment() is IAssignmentOperation { Value.ConstantValue.Value: not false } && !NamesLineEnd(reference, owner => SymbolEqualityComparer.Default.Equals(owner, type)))
        {
            AddLineEnd(new Step(reference.Member, reference.Syntax), reference, $"set {(type.Name == "XmlWriterSettings" ? "NewLineChars" : "NewLine")} to \"\\n\" as well", body);
        }
    }

    /// <summary>A value in a hole or a sum of texts, whose <c>ToString</c> is implied.</summary>
    public static void AddShown(IOperation value, BodyCollector body)
    {
        if (IsXml(value.Type))
        {
            AddLineEnd(new Step(null, value.Syntax, $"{value.Type!.Name} as text"), value, Replace, body);
        }
    }

    /// <summary>
    /// Whether a call writes to a buffer that the method has made for itself and only reads as <c>ToString().ReplaceLineEndings("…")</c>. Anything else could show the host's line ends, if only by a length.
    /// </summary>
    public static bool AreReplaced(IOperation call, BodyCollector body)
    {
        IOperation? buffer = call;
        while (IsWriting(buffer))
        {
            buffer = buffer.Receiver();
        }

        IOperation[] ends = buffer is ILocalReferenceOperation local ? [.. body.Aliases.Variables.UsesOf(local.Local, call).OfType<ILocalReferenceOperation>().Select(EndOfWriting)] : [EndOfWriting(call)];
        return buffer is not null && body.Aliases.Variables.OnlyValueOf(buffer) is IObjectCreationOperation made && made.Given("StringBuilder", "Stream", "TextWriter") is null
            && ends.Any(IsReadReplaced) && ends.All(end => IsReadReplaced(end) || end.Parent is IExpressionStatementOperation);
    }

    private static bool IsWriting(IOperation? call) =>
        call is IInvocationOperation { Instance: not null, TargetMethod.Name: "Append" or "AppendLine" or "AppendFormat" or "AppendJoin" or "Write" or "WriteLine" or "Flush" };

    private static IOperation EndOfWriting(IOperation buffer)
    {
        while (IsWriting(buffer.Parent) && buffer.Parent.Receiver() == buffer)
        {
            buffer = buffer.Parent!;
        }

        return buffer;
    }

    private static bool IsReadReplaced(IOperation buffer) => buffer.Parent is IInvocationOperation { TargetMethod.Name: "ToString", Arguments.IsEmpty: true } text && IsReplaced(text);

    private static bool IsReplaced(IOperation text) => text.Parent is IInvocationOperation { TargetMethod.Name: "ReplaceLineEndings", Arguments.IsEmpty: false };

    private static bool IsWriter(ITypeSymbol type) => type is INamedTypeSymbol named && named.Levels().Any(level => level.Is("System.IO.TextWriter"));

    private static bool IsXml(ITypeSymbol? type) => type is { Name: "XElement" or "XDocument" or "XContainer" or "XNode" } && type.IsOfFramework();

    /// <summary>Where the method makes the writer, or the one that it indents for.</summary>
    private static IOperation[] CreationsOf(IOperation writer, BodyCollector body) =>
    [
        .. body.Aliases.Variables.ValuesOf(writer)
            .SelectMany(made => made is IObjectCreationOperation { Type.Name: "IndentedTextWriter" } && made.Given("TextWriter") is { } inner ? body.Aliases.Variables.ValuesOf(inner) : [made])
            .Where(made => made is IObjectCreationOperation { Type: { Name: "StringWriter" or "StreamWriter" } type } && type.IsOfFramework()),
    ];

    /// <summary>For any writer of that kind in the method: to tell them apart would report right code for little gain.</summary>
    private static bool NamesLineEnd(IOperation use, Func<ITypeSymbol, bool> isOwner) => use.Root().Descendants()
        .Any(part => part is IPropertyReferenceOperation { Property: { Name: "NewLine" or "NewLineChars" } property } && isOwner(property.ContainingType) && part.Assignment() is not null);

    private static void AddLineEnd(Step step, IOperation use, string advice, BodyCollector body)
    {
        if (!Formatting.IsOfException(use, body))
        {
            body.Add(Fault.Environment, Verdict.Warning, advice, step);
        }
    }
}
