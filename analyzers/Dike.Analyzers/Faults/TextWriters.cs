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

    public static void AddCall(IMethodSymbol method, IOperation call, BodyCollector body)
    {
        if (method.Name is "Write" or "WriteLine" && method.ContainingType.Levels().Any(level => level.Is("System.IO.TextWriter"))
            && call.Receiver() is { } writer && body.Aliases.Variables.OnlyValueOf(writer) is IObjectCreationOperation { Type: { Name: "StringWriter" or "StreamWriter" } type } made && type.IsOfFramework())
        {
            Formatting.AddArguments(method, call, body, Formatting.HasCulture(made));
            if (method.Name == "WriteLine" && !NamesLineEnd(call))
            {
                AddLineEnd(method, call, "set the writer's NewLine to \"\\n\"", body);
            }
        }
        else if (method.Name == "ToString" && call.Receiver()?.Type is { Name: "XElement" or "XDocument" } node && node.IsOfFramework()
            && (call.Given("SaveOptions") is not { } options || (options.ConstantValue.Value is int flags && (flags & DisableFormatting) == 0)))
        {
            AddLineEnd(method, call, "pass SaveOptions.DisableFormatting", body);
        }
    }

    public static void AddReference(IMemberReferenceOperation reference, BodyCollector body)
    {
        if (reference.Member is { Name: "Indent" or "Indented" or "WriteIndented", ContainingType: { Name: "XmlWriterSettings" or "JsonWriterOptions" or "JsonSerializerOptions" } type } && type.IsOfFramework()
            && reference.Assignment() is IAssignmentOperation { Value.ConstantValue.Value: not false } && !NamesLineEnd(reference))
        {
            AddLineEnd(reference.Member, reference, $"set {(type.Name == "XmlWriterSettings" ? "NewLineChars" : "NewLine")} to \"\\n\" as well", body);
        }
    }

    /// <summary>For any writer of the method: to tell them apart would report right code for little gain.</summary>
    private static bool NamesLineEnd(IOperation use) =>
        use.Root().Descendants().Any(part => part is IPropertyReferenceOperation { Property.Name: "NewLine" or "NewLineChars" } && part.Assignment() is not null);

    private static void AddLineEnd(ISymbol member, IOperation use, string advice, BodyCollector body)
    {
        if (!Formatting.IsOfException(use, body))
        {
            body.Add(Fault.Environment, Verdict.Warning, advice, new Step(member, use.Syntax));
        }
    }
}
