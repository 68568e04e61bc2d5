using System.Runtime.InteropServices;

namespace Dike.Migration;

/// <summary>Converts exactly one well-formed value, and appends the result.</summary>
internal delegate void Rewrite(ReadOnlySpan<byte> value, List<byte> output);

/// <summary>One node of a conversion's plan. The nodes of a recursive type form a cycle, so they are filled after they are made.</summary>
internal sealed class Conversion
{
    public Rewrite Rewrite { get; set; } = (value, output) => output.AddRange(value);

    /// <summary>Whether it may change or refuse a value. After <see cref="ConversionPlanner.Complete"/>, this includes its parts.</summary>
    public bool Changes { get; set; }

    /// <summary>Why a node of the target build refuses any data that this meets, for tools that have no data to try; or null.</summary>
    public string? Obstacle { get; set; }

    /// <summary>Why ordinary calls between the two builds would fail here, or null. A value that only one build knows is not ordinary.</summary>
    public string? Conflict { get; set; }

    /// <summary>Which ordinary values a node of the target build refuses here, for tools that have no data to try; or null.</summary>
    public string? Limit { get; set; }

    /// <summary>The same for values that no schema can rule out, such as those for which the user's code throws. It counts if it changes.</summary>
    public string? Doubt { get; set; }

    /// <summary>The members of a class or struct that only the target has, as <c>Item.Note</c>.</summary>
    public string[] Added { get; set; } = [];

    /// <summary>The stored members whose data is deleted, because the target lists them as removed.</summary>
    public string[] Deleted { get; set; } = [];

    public List<Conversion> Parts { get; } = [];

    /// <summary>Why it refuses every value, or null.</summary>
    public string? Refusal { get; private init; }

    public static Conversion Of(Rewrite rewrite) => new() { Rewrite = rewrite, Changes = true };

    /// <summary>It refuses only when it meets a value, so a change of a type that no data uses needs nothing.</summary>
    public static Conversion Refusing(string message) => new()
    {
        Rewrite = (_, _) => throw new MigrationException(message),
        Changes = true,
        Refusal = message,
        Obstacle = message,
        Conflict = message,
    };

    /// <summary>Feeds the result to another conversion.</summary>
    public Conversion Then(Conversion next)
    {
        Conversion both = Of((value, output) =>
        {
            var between = new List<byte>(value.Length);
            Run(value, between);
            next.Run(CollectionsMarshal.AsSpan(between), output);
        });
        both.Parts.AddRange([this, next]);
        return both;
    }

    public void Run(ReadOnlySpan<byte> value, List<byte> output)
    {
        if (Changes)
        {
            Rewrite(value, output);
        }
        else
        {
            output.AddRange(value);
        }
    }
}
