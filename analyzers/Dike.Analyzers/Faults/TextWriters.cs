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
    private const string Replace = "call ReplaceLineEndings(\"\\n\") on the text";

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

            if (method.Name != "Write" && !NamesLineEnd(call, IsWriter))
            {
                AddLineEnd(new Step(method, call.Syntax), call, "set the writer's NewLine to \"\\n\"", body);
            }
        }
        else if (method.Name == "ToString" && IsXml(call.Receiver()?.Type) && !(call.Given("SaveOptions")?.ConstantValue.Value is int flags && (flags & DisableFormatting) != 0))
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
        if (IsXml(value.Type) && !Formatting.IsOfException(value, body))
        {
            body.Add(Fault.Environment, Verdict.Warning, Replace, new Step(null, value.Syntax, $"{value.Type!.Name} as text"));
        }
    }

    /// <summary>Whether the line ends that a call writes are replaced by given ones: in its result, or wherever the local that it writes to is more than written to.</summary>
    public static bool AreReplaced(IOperation call, BodyCollector body)
    {
        IOperation target = call;
        while (target.Receiver() is { } inner)
        {
            target = inner.Unconverted();
        }

        IOperation[] read = target is ILocalReferenceOperation { Local: var local } && (IsWriter(local.Type) || local.Type.Is("System.Text.StringBuilder"))
            ? [.. body.Aliases.Variables.UsesOf(local, call).OfType<ILocalReferenceOperation>().Where(use => use.User().Receiver() != use || CallsOn(use).Any(next => next.TargetMethod.Name == "ToString"))]
            : [call];
        return read.Length > 0 && read.All(use => CallsOn(use).Any(next => next is { TargetMethod.Name: "ReplaceLineEndings", Arguments.IsEmpty: false }));
    }

    private static IEnumerable<IInvocationOperation> CallsOn(IOperation value)
    {
        for (; value.Parent is IInvocationOperation next && next.Instance == value; value = next)
        {
            yield return next;
        }
    }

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
        if (!Formatting.IsOfException(use, body) && !AreReplaced(use, body))
        {
            body.Add(Fault.Environment, Verdict.Warning, advice, step);
        }
    }
}
