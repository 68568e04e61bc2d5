namespace Dike.Compatibility;

/// <summary>A parameter, or a member of the state or of a type.</summary>
/// <param name="Name">Its name, which is not in the bytes.</param>
/// <param name="Id">Parts are written in the order of their ids. As wide as the value of any enum.</param>
/// <param name="Type">See <see cref="WireType"/>. A parameter that may be null has a question mark behind it.</param>
/// <param name="Absent">For one that was appended, what it is where the bytes end before it; otherwise null.</param>
internal sealed record ContractPart(string Name, decimal Id, string Type, string? Absent)
{
    /// <summary>For <see cref="Absent"/>: what a new object has.</summary>
    public const string Initial = "initial";

    public const string Default = "default";
    public const string Empty = "empty";

    private static readonly char[] Equal = ['='];
    private static readonly string[] Zeros = ["0", "0f", "0d", "0m", "false", @"'\0'"];

    /// <summary>Where a new object says what an absent member is: that value, or a hash of the code that makes it. Only contract files have it.</summary>
    public string? InitialValue { get; init; }

    /// <summary>What stands for it where it is absent, spelled alike whether an initializer, a parameter or a new object gives it. Null where that is not known.</summary>
    public string? Value => (Absent == Initial ? InitialValue : Absent) switch
    {
        "[]" => Empty,
        { } zero when IsZero(zero) && !Type.StartsWith("nullable<", StringComparison.Ordinal) => Default,
        var other => other?.Replace(";", @"\u003b"),
    };

    public string BareType => Type.TrimEnd('?');

    public bool TakesNull => Type != BareType;

    public static bool IsZero(string literal) => Zeros.Contains(literal);

    public static ContractPart Of(string name, decimal id, string text)
    {
        string[] halves = text.Split(Equal, 2);
        return new ContractPart(name, id, halves[0].Trim(), halves.Length > 1 ? halves[1].Trim() : null);
    }

    public override string ToString() => Absent is null ? Type : $"{Type} = {Absent.Replace("|", @"\u007c").Replace(";", @"\u003b")}";
}
