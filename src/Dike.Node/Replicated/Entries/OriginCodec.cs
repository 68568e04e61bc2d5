using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A <see cref="HeldCommand.IdOrigin"/> as bytes.</summary>
internal static class OriginCodec
{
    public static IdSecret Read(ref WireReader reader) => new(reader.UInt128());

    public static IdSecret? ReadOptional(ref WireReader reader) => reader.Bool() ? Read(ref reader) : null;

    /// <summary>Writes nothing for null, so the record's kind or length must tell.</summary>
    public static void Write(WireWriter writer, IdSecret? origin)
    {
        if (origin is not null)
        {
            writer.UInt128(origin.Value);
        }
    }

    public static void WriteOptional(WireWriter writer, IdSecret? origin)
    {
        writer.Bool(origin is not null);
        Write(writer, origin);
    }
}
