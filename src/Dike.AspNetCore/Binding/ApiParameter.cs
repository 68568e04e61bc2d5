using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Json;
using Dike.AspNetCore.Validation;
using Dike.Json;
using Dike.Migration;
using Microsoft.Extensions.Primitives;

namespace Dike.AspNetCore.Binding;

/// <summary>A parameter of an exposed method, with the ways in which a request gives its value.</summary>
internal sealed class ApiParameter
{
    private readonly JsonTypeInfo? _repeated;
    private readonly JsonReaderOptions _readerOptions;

    /// <param name="machine">The machine.</param>
    /// <param name="declared">The parameter of the generated client.</param>
    /// <param name="stored">The same in the contract.</param>
    /// <param name="attributes">Those of the handler's parameter.</param>
    /// <param name="isInUrl">Whether it belongs to a query.</param>
    /// <param name="refusal">Why callers must not send it, or null.</param>
    public ApiParameter(ApiMachine machine, ParameterInfo declared, WebMember stored, List<Attribute> attributes, bool isInUrl, string? refusal)
    {
        JsonForms forms = machine.Input;
        Declared = declared;
        UrlName = stored.Name;
        Template = machine.Arguments.GetValueOrDefault(UrlName);
        Rules = new MemberRules(declared.Name!, Type, attributes);
        Default = DefaultOf(declared);
        _readerOptions = BodyArguments.ReaderOptionsOf(forms.Options);

        Func<string, string> nameOf = isInUrl ? WebJson.NameOf : forms.NameOf;
        var place = JsonPlace.Of(Type, declared);
        Part = new JsonPart(nameOf(declared.Name!), Type, () => forms.Of(place))
        {
            TakesNull = stored.TakesNull,
            IsOptional = Template is not null || (declared.HasDefaultValue && (Default is not null || stored.TakesNull)),
            OldNames = [.. stored.Member.OldNames.Select(nameOf)],
            Refusal = Template is null ? refusal : $"The server sets {UrlName}. Leave it out.",
            Renames = HasRenames(stored.Layout) ? new Renames(forms) : null,
        };

        Plain = isInUrl || Template is not null ? UrlValue.Of(Type, stored.Layout, machine) : null;
        Layout layout = stored.Layout.Form == LayoutForm.Nullable ? stored.Layout.Item : stored.Layout;
        if (isInUrl && Plain is null && layout is { Form: LayoutForm.Collection, Parts: [var item] } && place.NotNull.Arguments is [var items])
        {
            Item = UrlValue.Of(items.Type, item, machine);
            _repeated = Item is null ? null : forms.Of(Type, Item);
        }
    }

    public ParameterInfo Declared { get; }

    public Type Type => Declared.ParameterType;

    /// <summary>Its name in camel case, as a query string and <c>ArgumentFrom</c> have it.</summary>
    public string UrlName { get; }

    public JsonPart Part { get; }

    public MemberRules Rules { get; }

    /// <summary>What a call gets if it omits the value.</summary>
    public object? Default { get; }

    /// <summary>Null unless the server fills it in.</summary>
    public RequestTemplate? Template { get; }

    /// <summary>Null unless it comes as plain text.</summary>
    public UrlValue? Plain { get; }

    /// <summary>Null unless it is a list of plain values, for which a URL repeats the name.</summary>
    public UrlValue? Item { get; }

    /// <summary>The metadata with which System.Text.Json makes objects of the user's for it, or null.</summary>
    public JsonTypeInfo? Info(JsonForms forms) => (Plain ?? Item) switch
    {
        null => Part.Info,
        { IsWrapped: true } wrapper => forms.Of(wrapper.Target, forms.Options),
        _ => null,
    };

    /// <summary>Reads the values that a query string has for it. Anything but plain values is JSON.</summary>
    /// <exception cref="JsonException">They do not fit.</exception>
    public object? Parse(StringValues texts)
    {
        if (_repeated is not null)
        {
            string list = $"[{string.Join(',', texts.Select(text => $"\"{JsonEncodedText.Encode(text ?? "")}\""))}]";
            return JsonSerializer.Deserialize(list, _repeated);
        }

        if (texts.Count > 1)
        {
            throw new JsonException("It is repeated.");
        }

        if (Plain is not null)
        {
            return Plain.Parse(texts.ToString());
        }

        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(texts.ToString()), _readerOptions);
        reader.Read();
        object? value = Part.Read(ref reader, "");

        // The reader throws if more follows.
        reader.Read();
        return value;
    }

    private static bool HasRenames(Layout layout) =>
        WebJson.Reach(layout).Any(part => part.Cases.Concat(part.HasMembers ? part.Members : []).Any(member => member.OldNames.Length > 0));

    /// <summary>Reflection gives null for the default of a struct, and a number for a nullable enum.</summary>
    private static object? DefaultOf(ParameterInfo parameter)
    {
        Type type = parameter.ParameterType;
        return (parameter.HasDefaultValue ? parameter.DefaultValue : null, Nullable.GetUnderlyingType(type)) switch
        {
            (null, null) when type.IsValueType => JsonForms.DefaultOf(type),
            ({ } number, { IsEnum: true } underlying) => Enum.ToObject(underlying, number),
            (var value, _) => value,
        };
    }
}
