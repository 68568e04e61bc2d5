using System.Text.Json;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;

namespace Dike.Cli.Calls;

/// <summary>Matches the words of a command line to a method's parameters, and passes each to the <see cref="ArgumentWriter"/> as JSON.</summary>
internal sealed class CallArguments(MachineSchema schema, TextWriter? warnings = null)
{
    private const string UseQuotes = "Put a value with spaces in quotes.";

    private readonly ArgumentWriter _writer = new(schema, warnings);

    public WaivedChecks Waived { get; init; } = WaivedChecks.None;

    /// <inheritdoc cref="Encode(ContractLine, CallWords)"/>
    public byte[] Encode(ContractLine method, string[] values) => Encode(method, new CallWords(values, AllowsNames: false));

    /// <exception cref="UsageException">The values do not fit the parameters, or these have checks that the tool cannot run.</exception>
    public byte[] Encode(ContractLine method, CallWords words)
    {
        Layout arguments = new LayoutReader(schema, schema).Arguments(method);
        var guard = new ArgumentGuard(schema, arguments, Waived);
        if (guard.Refusal is { } refusal)
        {
            throw new UsageException($"Nothing was sent. {refusal} {guard.WaysOut}.");
        }

        byte[] bytes = Write(method, arguments, words);
        if (guard.Check(bytes) is [_, ..] faults)
        {
            string broken = string.Join(' ', faults.Select(fault => $"{fault.Place}: {fault.Message}"));
            throw new UsageException($"Nothing was sent. {broken} To send the values anyway, give --no-validation.");
        }

        return bytes;
    }

    private byte[] Write(ContractLine method, Layout arguments, CallWords words)
    {
        string?[] values = words.InOrderOf(arguments.Members, warnings);
        string signature = $"{schema.Sheet.Machine}.{method.Name}{method.Fields[1]}";
        bool hasParams = schema.Notes(SchemaNote.Params).Contains(method.Name);
        if (values.Length > arguments.Members.Length && !hasParams)
        {
            throw new UsageException($"{signature} takes one value per parameter, but got {values.Length}. {UseQuotes}");
        }

        if (warnings is not null && words.Words.Except(values).FirstOrDefault() is { } named && FitsByPosition(method, arguments, words))
        {
            warnings.WriteLine($"Note: '{named}' is read as a name and a value. {CallWords.AsText}");
        }

        // The node supplies appended parameters at the end.
        int count = Math.Max(values.Length, arguments.RequiredMembers);
        try
        {
            return [.. arguments.Members.Take(count).SelectMany((parameter, index) => ArgumentWriter.At(parameter.Name, () =>
                hasParams && index == arguments.Members.Length - 1 ? Params(parameter, [.. values.Skip(index).OfType<string>()])
                : values.ElementAtOrDefault(index) is { } value ? Parameter(parameter, value, values.ElementAtOrDefault(index + 1))
                : _writer.DefaultOf(parameter) ?? throw new FormatException($"it {ArgumentWriter.NoDefault} The method is {signature}.")))];
        }
        catch (InvalidArgumentException error)
        {
            throw new UsageException(error.Message, error);
        }
    }

    /// <summary>Whether a script may have meant each word as a whole value.</summary>
    private bool FitsByPosition(ContractLine method, Layout arguments, CallWords words)
    {
        try
        {
            new CallArguments(schema).Write(method, arguments, words with { AllowsNames = false });
            return true;
        }
        catch (UsageException)
        {
            return false;
        }
    }

    /// <summary>As in C#, one value can also be the whole collection.</summary>
    private byte[] Params(LayoutMember parameter, string[] words)
    {
        Layout type = parameter.Layout;
        bool isCollection = type.Form == LayoutForm.Collection;
        if (words is [string only]
            && (!isCollection || type.IsBytes || only.TrimStart() is "null" or ['[', ..] || (type.HasSimpleKeys && only.TrimStart() is ['{', ..])))
        {
            return Parameter(parameter, only);
        }

        IEnumerable<byte[]> items = words.Select((word, index) =>
        {
            LayoutMember item = parameter with { Name = $"{parameter.Name}[{index}]", Layout = type.Item, TakesNull = false };
            return ArgumentWriter.At(item.Name, () => Parameter(item, word));
        });
        return isCollection ? ArgumentWriter.Collection(type, items) : throw new FormatException($"expected one {type.Type}.");
    }

    private byte[] Parameter(LayoutMember parameter, string text, string? next = null)
    {
        Layout type = parameter.Layout;
        Layout inner = type.Form == LayoutForm.Nullable ? type.Item : type;
        if (text == "null" && (parameter.TakesNull || type != inner))
        {
            return _writer.Encode(type, JsonElement.Parse(text), parameter.Name);
        }

        if (inner.Kind is "DateTime" or "DateTimeOffset" && next is { Length: > 0 } && ScalarWriter.IsSplitTime(text, next))
        {
            warnings?.WriteLine($"Warning: argument {parameter.Name} is only '{text}', and '{next}' is the next argument. {UseQuotes}");
        }

        bool isPlain = inner.IsSimple || (inner.IsBytes && text is not ("null" or ['[' or '"', ..]))
            || (inner.IsWrapper && text.TrimStart() is not ("null" or ['{' or '[' or '"', ..]));
        if (!isPlain && inner is { Form: LayoutForm.Class or LayoutForm.Struct, IsWrapper: false } && text.TrimStart() is not ("null" or ['{', ..]))
        {
            string members = string.Join(',', inner.Members.Select(one => $"\"{one.Name}\":..."));
            throw new FormatException($"expected a JSON object, as in '{{{members}}}'.");
        }

        JsonElement value = isPlain ? ArgumentWriter.Quoted(text) : JsonElement.Parse(text, new() { AllowDuplicateProperties = false });
        return value.ValueKind == JsonValueKind.Null && inner.Kind != "JsonElement"
            ? throw new FormatException($"expected {type.Type}, not null.")
            : _writer.Encode(type, value, parameter.Name);
    }
}
