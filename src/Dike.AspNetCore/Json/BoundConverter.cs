using System.Text.Json.Serialization;

namespace Dike.AspNetCore.Json;

/// <summary>A converter for one type. It is not generic, because Native AOT could not make it for a struct of the user's.</summary>
internal abstract class BoundConverter(Type target) : JsonConverter<object>
{
    public Type Target => target;

    /// <summary>The values inside, which System.Text.Json reads and writes.</summary>
    public virtual JsonPart[] Parts => [];

    public override bool CanConvert(Type typeToConvert) => typeToConvert == target || Nullable.GetUnderlyingType(typeToConvert) == target;
}
