using System.Text.Json;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Errors;
using Dike.AspNetCore.Json;
using Dike.AspNetCore.Validation;
using MemoryPack;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.Extensions.Primitives;

namespace Dike.AspNetCore.Binding;

/// <summary>Makes the arguments of one method from a request, validates them and encodes them. All of it runs the user's code. Thread-safe.</summary>
internal sealed class ArgumentBinder
{
    private readonly ApiMachine _machine;
    private readonly ClientMethod _client;
    private readonly ApiParameter[] _parameters;
    private readonly KeyArguments _keys;
    private readonly JsonPart[] _parts;
    private readonly ApiParameter[] _validated;

    public ArgumentBinder(ApiMachine machine, ClientMethod client, ApiParameter[] parameters, KeyArguments keys)
    {
        _keys = keys;
        _machine = machine;
        _client = client;
        _parameters = parameters;
        _parts = Array.ConvertAll(parameters, one => one.Part);
        _validated = Array.FindAll(
            parameters, one => !one.Rules.IsSkipped && (one.Rules.Attributes.Length > 0 || machine.Rules.HoldsRules(one.Type)));
    }

    /// <param name="http">The request.</param>
    /// <param name="json">An object with a member for each parameter.</param>
    public byte[] FromBody(HttpContext http, ReadOnlySpan<byte> json)
    {
        object?[] values = Begin(http);
        var parts = new PartsReader(_parts, values);
        try
        {
            JsonSerializerOptions options = _machine.Input.Options;
            var reader = new Utf8JsonReader(json, BodyArguments.ReaderOptionsOf(options));
            reader.Read();
            parts.ReadObject(ref reader, options);

            // The reader throws if more follows.
            reader.Read();
        }
        catch (JsonException error)
        {
            throw BindingErrors.OfBody(error);
        }
        catch (Exception error)
        {
            throw BindingErrors.OfAppCode(parts.Current?.Name ?? BodyArguments.Place, error);
        }

        return Finish(http, values);
    }

    /// <param name="http">The request.</param>
    /// <param name="given">What its query string has for each parameter.</param>
    public byte[] FromUrl(HttpContext http, Dictionary<ApiParameter, StringValues> given)
    {
        object?[] values = Begin(http);
        foreach (ApiParameter parameter in _parameters)
        {
            // A URL can spell neither null nor an empty list.
            JsonPart part = parameter.Part;
            if (given.TryGetValue(parameter, out StringValues texts) || (parameter.Item is not null && !part.IsOptional && !part.TakesNull))
            {
                values[parameter.Declared.Position] = Parse(parameter, texts);
            }
            else if (!part.IsOptional && !part.TakesNull)
            {
                throw new InvalidRequestException(part.Name, $"Argument {part.Name}: It is missing.");
            }
        }

        return Finish(http, values);
    }

    private static int StatusOf(ApiParameter parameter) => parameter.Template?.StatusOfMisfit ?? StatusCodes.Status400BadRequest;

    private static object? Parse(ApiParameter parameter, StringValues texts)
    {
        try
        {
            return parameter.Parse(texts);
        }
        catch (JsonException error)
        {
            InvalidRequestException invalid = BindingErrors.OfUrl(parameter.Part.Name, error, isPlain: parameter.Plain is not null);
            throw new InvalidRequestException(invalid.Place, invalid.Message, StatusOf(parameter));
        }
        catch (Exception error)
        {
            throw BindingErrors.OfAppCode(parameter.Part.Name, error);
        }
    }

    private object?[] Begin(HttpContext http)
    {
        object?[] values = _client.NewArguments();
        for (int index = 0; index < _parameters.Length; index++)
        {
            ApiParameter parameter = _parameters[index];
            values[index] = parameter.Template is { } template ? Parse(parameter, template.Fill(http)) : parameter.Default;
        }

        return values;
    }

    private byte[] Finish(HttpContext http, object?[] values)
    {
        if (_validated.Length > 0 && http.GetEndpoint()?.Metadata.GetMetadata<IDisableValidationMetadata>() is null)
        {
            Validate(http, values);
        }

        (byte[] Bytes, string? Fault) encoded;
        try
        {
            encoded = _client.Encode(values);
        }
        catch (MemoryPackSerializationException error)
        {
            throw new InvalidRequestException(BodyArguments.Place, $"The arguments cannot be sent: {error.Message}");
        }
        catch (Exception error)
        {
            throw BindingErrors.OfAppCode(BodyArguments.Place, error);
        }

        if (encoded.Fault?.Split(' ', 2) is [string path, string fault])
        {
            string place = string.Join('.', path.Split('.').Select(_machine.Input.NameOf));
            throw new InvalidRequestException(place, $"Argument {place} {fault.Split(". ")[0]}.");
        }

        return _keys.AddPrefixes(http, encoded.Bytes);
    }

    private void Validate(HttpContext http, object?[] values)
    {
        var walk = new RuleWalk(_machine.Rules, http.RequestServices);
        int status = StatusCodes.Status400BadRequest;
        try
        {
            foreach (ApiParameter parameter in _validated)
            {
                int before = walk.Faults.Count;
                walk.Argument(parameter.Part.Name, parameter.Rules, parameter.Type, values[parameter.Declared.Position]);
                status = walk.Faults.Count > before ? Math.Max(status, StatusOf(parameter)) : status;
            }
        }
        catch (Exception error)
        {
            throw BindingErrors.OfAppCode(walk.Place, error);
        }

        if (walk.Faults is [var first, ..])
        {
            throw new InvalidRequestException(first.Place, $"Argument {first.Place}: {first.Message}", status) { Faults = walk.Faults };
        }
    }
}
