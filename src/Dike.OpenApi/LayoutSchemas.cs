using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Dike.AspNetCore.Api;
using Dike.Json;
using Dike.Migration;
using Microsoft.OpenApi;
using static Dike.OpenApi.Schemas;

namespace Dike.OpenApi;

/// <summary>Turns layouts into schemas, for what callers send or for what they get. Only the former has optional members.</summary>
internal sealed class LayoutSchemas(ApiMachine machine, OpenApiDocument document, bool isInput)
{
    private static readonly ConditionalWeakTable<OpenApiDocument, Dictionary<(Type, string, string), string>> Components = [];

    private readonly XmlComments _comments = new(machine);

    // Whether results use the schema that is being made. An argument and a result share a component unless it has optional members.
    private bool _isOfResult = !isInput;

    public IOpenApiSchema Of(Layout type, bool takesNull = false) => type switch
    {
        { Form: LayoutForm.Nullable } => OrNull(Of(type.Item)),
        _ when takesNull => OrNull(Of(type)),
        { Form: LayoutForm.Scalar } => _isOfResult ? ScalarOfResult(type.Kind) : Scalar(type.Kind),
        { IsBytes: true } => Text("byte"),
        { Form: LayoutForm.Collection } => Collection(type, machine.Json.MembersOf(type)),
        { Form: LayoutForm.Tuple } => WebJson.IsObject(type) ? Members(type) : Elements(type),
        { IsFlags: true } => Component(type, "", () => Flags(type)),
        { Form: LayoutForm.Enum } => Component(type, "", () => Names(type)),
        _ => Component(type, "", () => type.Cases.Length > 0 ? Union(type) : Members(type)),
    };

    /// <summary>Describes an object, or with the comment of their method, the arguments.</summary>
    public OpenApiSchema Members(Layout type, XElement? method = null, WebMember[]? only = null)
    {
        OpenApiSchema schema = ObjectOf();
        foreach (WebMember member in only ?? machine.Json.MembersOf(type))
        {
            ValueRule[] rules = AttributeRules.AllOf(machine.Json, member.Member);
            bool refusesNull = !rules.All(rule => rule.AcceptsNull);
            Layout plain = ArgumentRules.Unwrap(member.Layout);
            IOpenApiSchema value = RuleSchemas.Apply(Of(plain), plain, rules);

            // C# callers and handlers are not validated, so a result can still have null.
            value = member.TakesNull && plain.Kind != "JsonElement" && (_isOfResult || !refusesNull) ? OrNull(value) : value;
            string? comment = XmlComments.OfParameter(method, member.Member.Name) ?? _comments.Of(type, member.Member.Name);
            value.Description = RuleSchemas.Describe(comment, plain, rules);
            schema.Properties![member.Name] = value;
            if (!isInput || member.Default is null || (refusesNull && member.Layout.Null.SequenceEqual(member.Default)))
            {
                schema.Required!.Add(member.Name);
            }
        }

        if (type.Type == JsonRenderer.StatusType)
        {
            const string Description = "The code with which flow.Fail has ended the instance. It is absent if there is none.";
            schema.Properties![JsonRenderer.FailureCodeProperty] = new OpenApiSchema { Type = JsonSchemaType.String, Description = Description };
        }

        return schema;
    }

    /// <summary>A field that was never set holds 0, whether or not that has a name.</summary>
    private static OpenApiSchema Names(Layout type)
    {
        if (type.Members.Length == 0)
        {
            return Scalar("Int64");
        }

        IEnumerable<string> names = type.Members.Select(one => one.Name);
        return Choice(type.Members.Any(one => one.Id == 0) ? names : names.Append("0"));
    }

    private static OpenApiSchema Flags(Layout type) =>
        new() { Type = JsonSchemaType.String, Examples = [string.Join(", ", type.Members.Where(one => one.Id != 0).Select(one => one.Name))] };

    private IOpenApiSchema Of(WebMember member) => Of(member.Layout, member.TakesNull);

    private OpenApiSchema Collection(Layout type, WebMember[] parts) => parts switch
    {
        [var item] => new() { Type = JsonSchemaType.Array, Items = Of(item), UniqueItems = type.Kind == "set" ? true : null },
        [{ Layout.IsSimple: true }, var value] when type.HasSimpleKeys => new() { Type = JsonSchemaType.Object, AdditionalProperties = Of(value) },
        _ => ListOf(Elements(type)),
    };

    /// <summary>Microsoft.OpenApi has no prefixItems, so each position allows the types of all.</summary>
    private OpenApiSchema Elements(Layout type)
    {
        WebMember[] parts = machine.Json.MembersOf(type);
        var items = new OpenApiSchema { AnyOf = [.. parts.Select(Of)] };
        return new() { Type = JsonSchemaType.Array, Items = items, MinItems = parts.Length, MaxItems = parts.Length };
    }

    private OpenApiSchema Union(Layout type)
    {
        Dictionary<string, OpenApiSchemaReference> cases = [];
        foreach (Layout subclass in type.Cases.Select(one => one.Layout))
        {
            string name = JsonRenderer.NameOf(subclass.Type, type.Cases.Select(one => one.Layout.Type));
            cases[name] = Component(type, "." + name, () =>
            {
                OpenApiSchema schema = Members(subclass);
                schema.Description = XmlComments.TextOf(_comments.Of(subclass)?.Element("summary"));
                schema.Properties![JsonRenderer.CaseProperty] = Choice(name);
                schema.Required!.Add(JsonRenderer.CaseProperty);
                return schema;
            });
        }

        return type.Form == LayoutForm.Union
            ? new() { OneOf = [.. cases.Values], Discriminator = new() { PropertyName = JsonRenderer.CaseProperty, Mapping = cases } }
            : new() { AnyOf = [Members(type), .. cases.Values] };
    }

    /// <summary>The machine's name keeps it apart from ASP.NET Core's schema of the same class, whose JSON differs.</summary>
    private OpenApiSchemaReference Component(Layout type, string suffix, Func<OpenApiSchema> describe)
    {
        if (isInput && WebJson.Reach(type).Any(part => machine.Json.MembersOf(part).Any(member => member.Default is not null)))
        {
            suffix += "Input";
        }

        Dictionary<(Type, string, string), string> names = Components.GetOrCreateValue(document);
        if (!names.TryGetValue((machine.Type, type.Type, suffix), out string? name))
        {
            string label = string.Concat(type.Type.Trim('{', '}').Split('<', ',').Select(part => part.Split('.')[^1]));
            string stem = string.Concat($"{machine.Contract.Name}.{label}{suffix}".Where(one => char.IsAsciiLetterOrDigit(one) || one == '.'));
            name = Enumerable.Range(2, names.Count).Select(number => $"{stem}{number}").Prepend(stem).First(one => !names.ContainsValue(one));
            names[(machine.Type, type.Type, suffix)] = name;
            bool wasOfResult = _isOfResult;
            _isOfResult = !suffix.EndsWith("Input", StringComparison.Ordinal) || !isInput;
            OpenApiSchema schema = describe();
            _isOfResult = wasOfResult;
            schema.Description ??= XmlComments.TextOf(_comments.Of(type)?.Element("summary"));
            document.AddComponent<IOpenApiSchema>(name, schema);
        }

        return new OpenApiSchemaReference(name, document);
    }
}
