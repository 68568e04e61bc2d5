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
        if (method.Name is "Write" or "WriteLine" or "WriteLineAsync" && IsWriter(method.ContainingType) && call.Receiver() is { } writer)
        {
            AddWriting(method, call, [.. body.Aliases.Variables.ValuesOf(writer)], body);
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

    private static void AddWriting(IMethodSymbol method, IOperation call, IOperation[] writers, BodyCollector body)
    {
        if (writers.Any(IsNewWriter))
        {
            bool hasCulture = writers.Where(IsNewWriter).All(Formatting.HasCulture);
            Formatting.AddArguments(method, call, body, hasCulture);
            if (!hasCulture && call is IMethodReferenceOperation && method.Parameters.FirstOrDefault() is { Type.IsValueType: true } value)
            {
                body.Summary.TypeUses.Add(new TypeUse(Behaviour.Format, value.Type, new Step(method, call.Syntax)));
            }
        }

        if (method.Name != "Write" && writers.Concat(writers.SelectMany(writer => IndentedBy(writer, body))).Any(IsNewWriter) && !NamesLineEnd(call, IsWriter))
        {
            AddLineEnd(new Step(method, call.Syntax), call, "set the writer's NewLine to \"\\n\"", body);
        }
    }

    /// <summary>Right for XML alone, whose writer leaves no return of a text in front of a line end. Elsewhere that would make one line end on Linux and two on Windows.</summary>
    private static bool IsReplaced(IOperation text) => text.Parent is IInvocationOperation { TargetMethod.Name: "ReplaceLineEndings", Arguments.IsEmpty: false };

    private static bool IsWriter(ITypeSymbol type) => type is INamedTypeSymbol named && named.Levels().Any(level => level.Is("System.IO.TextWriter"));

    private static bool IsXml(ITypeSymbol? type) => type is { Name: "XElement" or "XDocument" or "XContainer" or "XNode" } && type.IsOfFramework();

    private static bool IsNewWriter(IOperation value) => value is IObjectCreationOperation { Type: { Name: "StringWriter" or "StreamWriter" } type } && type.IsOfFramework();

    private static IEnumerable<IOperation> IndentedBy(IOperation value, BodyCollector body) =>
        value is IObjectCreationOperation { Type.Name: "IndentedTextWriter" } && value.Given("TextWriter") is { } inner ? body.Aliases.Variables.ValuesOf(inner) : [];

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
