using System.Text.Json;

namespace Dike.AspNetCore.Json;

/// <summary>Reads one of the <see cref="Collections"/> that need a stand-in.</summary>
internal sealed class StandInConverter : BoundConverter
{
    private readonly Func<object, object> _make;

    public StandInConverter(Type target, JsonForms forms, JsonSerializerOptions options)
        : base(target)
    {
        Type standIn = Collections.StandInOf(target);
        _make = Collections.MakerOf(target);
        Parts = [new JsonPart("", standIn, () => forms.Of(standIn, options))];
    }

    public override JsonPart[] Parts { get; }

    public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        _make(Parts[0].Read(ref reader, "")!);

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
        throw new NotSupportedException("Only arguments have stand-ins.");
}
