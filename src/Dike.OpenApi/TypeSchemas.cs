using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Xml.Linq;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Binding;
using Dike.AspNetCore.Json;
using Dike.Json;
using Dike.Workflows;
using Microsoft.OpenApi;
using static Dike.OpenApi.Schemas;

namespace Dike.OpenApi;

/// <summary>Turns the metadata with which <c>MapDike</c> reads or writes JSON into schemas, so that the two cannot disagree.</summary>
internal sealed class TypeSchemas(ApiMachine machine, JsonForms forms, OpenApiDocument document)
{
    private static readonly ConditionalWeakTable<OpenApiDocument, Dictionary<(Type, Type, string), string>> Components = [];

    /// <summary>The schema of the values other than null.</summary>
    /// <param name="info">Null for a converter of the user's, whose JSON can be anything.</param>
    /// <param name="nulls">Which of the items take null, if that is known.</param>
    /// <param name="numbers">How the member that holds the value writes numbers, if it says so.</param>
    public IOpenApiSchema Of(JsonTypeInfo? info, NullabilityInfo? nulls, JsonNumberHandling? numbers = null) => info switch
    {
        null => new OpenApiSchema(),
        _ when JsonForms.TypeOf(info).IsEnum => Component(JsonForms.TypeOf(info), "", () => Names(info, _ => true)),
        { Converter: StandInConverter standIn } => Of(standIn.Parts[0].Info, nulls),
        { Converter: TupleConverter { HasNames: true } tuple } => ObjectOf([.. tuple.Parts.Select(one => one.Name).Zip(PartsOf(tuple, nulls))]),
        { Converter: TupleConverter tuple } => Elements(tuple, nulls),
        { Converter: PairsConverter pairs } => ListOf(Elements(pairs, nulls)),
        { Kind: JsonTypeInfoKind.Enumerable } => new OpenApiSchema
        {
            Type = JsonSchemaType.Array,
            Items = ItemOf(info, nulls?.ElementType ?? nulls?.GenericTypeArguments.FirstOrDefault(), numbers),
            UniqueItems = JsonPlace.IsOfPlatform(info.Type) && info.Type.Name.EndsWith("Set`1", StringComparison.Ordinal) ? true : null,
        },
        { Kind: JsonTypeInfoKind.Dictionary } => new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            AdditionalProperties = ItemOf(info, nulls?.GenericTypeArguments.LastOrDefault(), numbers),
        },
        { Kind: JsonTypeInfoKind.Object } => Class(info),
        _ => ScalarOf(info, numbers),
    };

    /// <summary>The same, with null if the declaration takes it.</summary>
    public IOpenApiSchema OfPart(Type declared, JsonTypeInfo info, NullabilityInfo? nulls, JsonNumberHandling? numbers = null)
    {
        bool takesNull = declared.IsValueType ? new JsonPlace(declared, []).CanBeNull : nulls?.ReadState != NullabilityState.NotNull;
        return takesNull ? OrNull(Of(info, nulls, numbers)) : Of(info, nulls, numbers);
    }

    /// <summary>The body of a command, with the comment of its method.</summary>
    public OpenApiSchema Arguments(ApiParameter[] parameters, XElement? method)
    {
        OpenApiSchema schema = ObjectOf();
        foreach (ApiParameter parameter in parameters)
        {
            JsonPart part = parameter.Part;
            var rules = new RuleSchemas(parameter.Rules, parameter.Type);
            IOpenApiSchema value = WithRules(Of(part.Info, new NullabilityInfoContext().Create(parameter.Declared)), part.Info, rules);
            value = part.TakesNull && !rules.RefusesNull ? OrNull(value) : value;
            value.Description = rules.Describe(XmlComments.OfParameter(method, parameter.Declared.Name!));
            schema.Properties![part.Name] = value;
            if (!part.IsOptional || (rules.RefusesNull && parameter.Default is null))
            {
                schema.Required!.Add(part.Name);
            }
        }

        return schema;
    }

    public static IOpenApiSchema WithRules(IOpenApiSchema schema, JsonTypeInfo? info, RuleSchemas rules)
    {
        if (info is not null && rules.LimitsNames)
        {
            // The enum's component is shared, so the names that pass are listed in place.
            return Names(info, value => Enum.IsDefined(value.GetType(), value) && rules.Accepts(value));
        }

        if (schema is OpenApiSchema inline)
        {
            rules.Apply(inline);
        }

        return schema;
    }

    /// <summary>A field that was never set holds 0, whether or not that has a name.</summary>
    private static OpenApiSchema Names(JsonTypeInfo info, Func<object, bool> accepts)
    {
        Type type = JsonForms.TypeOf(info);
        object[] defined = [.. Enum.GetValuesAsUnderlyingType(type).Cast<object>().Select(number => Enum.ToObject(type, number))];
        object[] unset = info.Converter is EnumConverter { IsOfApp: false } ? [Enum.ToObject(type, 0)] : [];
        List<JsonNode> values = [.. defined.Union(unset).Where(accepts).Select(value => JsonSerializer.SerializeToNode(value, info)!)];
        bool isText = values.TrueForAll(value => value.GetValueKind() == JsonValueKind.String);
        var schema = new OpenApiSchema { Type = isText ? JsonSchemaType.String : JsonSchemaType.Integer };
        if (type.IsDefined(typeof(FlagsAttribute), inherit: false) || defined.Length == 0)
        {
            schema.Examples = isText && defined.Length > 0 ? [string.Join(", ", values.Take(defined.Length))] : null;
            return schema;
        }

        schema.Enum = values;
        return schema;
    }

    private static NullabilityInfo? NullsOf(JsonPropertyInfo property) => property.AttributeProvider switch
    {
        PropertyInfo declared => new NullabilityInfoContext().Create(declared),
        FieldInfo declared => new NullabilityInfoContext().Create(declared),
        _ => null,
    };

    private static bool IsAlwaysWritten(JsonPropertyInfo property)
    {
        JsonSerializerOptions options = property.Options;
        bool skipsDefault = options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
            || (options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingNull && property.IsGetNullable);
        bool skipsReadOnly = property.Set is null && (options.IgnoreReadOnlyProperties || options.IgnoreReadOnlyFields);
        return property.ShouldSerialize is null && !skipsDefault && !skipsReadOnly;
    }

    private static bool IsSameBothWays(JsonPropertyInfo property) => property is { Get: null, Set: null }
        || (property is { IsRequired: true, Get: not null } && property.IsGetNullable == property.IsSetNullable && IsAlwaysWritten(property));

    private OpenApiSchema ScalarOf(JsonTypeInfo info, JsonNumberHandling? numbers)
    {
        Type type = JsonForms.TypeOf(info);
        Type converter = info.Converter.GetType();
        if (!JsonPlace.IsOfPlatform(converter) && converter.Assembly != typeof(JsonForms).Assembly)
        {
            return new();
        }

        bool isQuoted = (numbers ?? info.NumberHandling ?? info.Options.NumberHandling).HasFlag(JsonNumberHandling.WriteAsString);
        if (WebJson.IsNumber(type.Name) && info.Converter is not BigIntegerConverter && isQuoted != WebJson.IsWide(type.Name))
        {
            return isQuoted ? Text() : new() { Type = type == typeof(decimal) ? JsonSchemaType.Number : JsonSchemaType.Integer };
        }

        if (UrlValue.IsBytes(type))
        {
            return Text("byte");
        }

        return forms.IsInput ? Scalar(type.Name) : ScalarOfResult(type.Name);
    }

    private IOpenApiSchema ItemOf(JsonTypeInfo collection, NullabilityInfo? nulls, JsonNumberHandling? numbers) =>
        OfPart(collection.ElementType!, forms.Of(collection.ElementType!, collection.Options), nulls, numbers);

    private IEnumerable<IOpenApiSchema> PartsOf(BoundConverter converter, NullabilityInfo? nulls)
    {
        NullabilityInfo[] all = nulls?.GenericTypeArguments ?? [];
        while (all.Length > 0 && all.Length < converter.Parts.Length && all[^1].GenericTypeArguments.Length > 0)
        {
            all = [.. all[..^1], .. all[^1].GenericTypeArguments];
        }

        return converter.Parts.Select((part, index) => OfPart(part.Type, part.Info, all.ElementAtOrDefault(index)));
    }

    /// <summary>Microsoft.OpenApi has no prefixItems, so each position allows the types of all.</summary>
    private OpenApiSchema Elements(BoundConverter converter, NullabilityInfo? nulls)
    {
        var items = new OpenApiSchema { AnyOf = [.. PartsOf(converter, nulls)] };
        return new() { Type = JsonSchemaType.Array, Items = items, MinItems = converter.Parts.Length, MaxItems = converter.Parts.Length };
    }

    /// <summary>An argument and a result share a component if callers send what they get.</summary>
    private IOpenApiSchema Class(JsonTypeInfo info)
    {
        if (forms.IsInput && forms.Reach(info).All(part => part.Properties.All(IsSameBothWays)))
        {
            JsonTypeInfo result = machine.Output.Of(info.Type, machine.Output.Options);
            if (!info.Type.IsGenericType && result.Kind == JsonTypeInfoKind.Object)
            {
                return new TypeSchemas(machine, machine.Output, document).Class(result);
            }
        }

        string suffix = forms.IsInput ? "Input" : "";
        return Component(info.Type, suffix, () => info.PolymorphismOptions is { } cases ? Union(info, cases, suffix) : Members(info));
    }

    private OpenApiSchema Members(JsonTypeInfo info)
    {
        OpenApiSchema schema = ObjectOf();
        foreach (JsonPropertyInfo property in forms.PropertiesOf(info).Where(one => !one.IsExtensionData))
        {
            var member = property.AttributeProvider as MemberInfo;
            var rules = new RuleSchemas(machine.Rules.Of(info.Type)?.Find(member?.Name ?? "")?.Rules, property.PropertyType);
            JsonTypeInfo? inner = forms.Of(property);
            IOpenApiSchema value = WithRules(Of(inner, NullsOf(property), property.NumberHandling ?? info.NumberHandling), inner, rules);

            // C# callers and handlers are not validated, so a result can still have null.
            bool takesNull = forms.IsInput ? property.IsSetNullable && !rules.RefusesNull : property.IsGetNullable;
            value = takesNull ? OrNull(value) : value;
            value.Description = rules.Describe(info.Type == typeof(WorkflowStatus) && member is null
                ? "The code with which flow.Fail has ended the instance. It is absent if there is none."
                : XmlComments.SummaryOf(member));
            schema.Properties![property.Name] = value;
            if (forms.IsInput ? property.IsRequired || rules.IsRequired : IsAlwaysWritten(property))
            {
                schema.Required!.Add(property.Name);
            }
        }

        return schema;
    }

    private OpenApiSchema Union(JsonTypeInfo info, JsonPolymorphismOptions options, string suffix)
    {
        string discriminator = options.TypeDiscriminatorPropertyName;
        Dictionary<string, OpenApiSchemaReference> cases = [];
        foreach (JsonDerivedType subclass in options.DerivedTypes)
        {
            string name = $"{subclass.TypeDiscriminator ?? subclass.DerivedType.Name}";
            cases[name] = Component(info.Type, $".{name}{suffix}", () =>
            {
                OpenApiSchema schema = Members(forms.Of(subclass.DerivedType, info.Options));
                schema.Description = XmlComments.SummaryOf(subclass.DerivedType);
                if (subclass.TypeDiscriminator is not null)
                {
                    schema.Properties![discriminator] = subclass.TypeDiscriminator is int number
                        ? new OpenApiSchema { Type = JsonSchemaType.Integer, Enum = [number] }
                        : Choice(name);
                    schema.Required!.Add(discriminator);
                }

                return schema;
            });
        }

        if (!info.Type.IsAbstract)
        {
            return new() { AnyOf = [Members(info), .. cases.Values] };
        }

        return options.DerivedTypes.All(one => one.TypeDiscriminator is string)
            ? new() { OneOf = [.. cases.Values], Discriminator = new() { PropertyName = discriminator, Mapping = cases } }
            : new() { AnyOf = [.. cases.Values] };
    }

    /// <summary>The machine's name keeps it apart from ASP.NET Core's schema of the same class, whose JSON differs.</summary>
    private OpenApiSchemaReference Component(Type type, string suffix, Func<OpenApiSchema> describe)
    {
        Dictionary<(Type, Type, string), string> names = Components.GetOrCreateValue(document);
        if (!names.TryGetValue((machine.Type, type, suffix), out string? name))
        {
            string label = string.Concat(TypeNames.Of(type).Split('<', ',').Select(part => part.Split('.')[^1]));
            string stem = string.Concat($"{machine.Contract.Name}.{label}{suffix}".Where(one => char.IsAsciiLetterOrDigit(one) || one == '.'));
            name = Enumerable.Range(2, names.Count).Select(number => $"{stem}{number}").Prepend(stem).First(one => !names.ContainsValue(one));
            names[(machine.Type, type, suffix)] = name;
            OpenApiSchema schema = describe();
            schema.Description ??= XmlComments.SummaryOf(type);
            document.AddComponent<IOpenApiSchema>(name, schema);
        }

        return new OpenApiSchemaReference(name, document);
    }
}
