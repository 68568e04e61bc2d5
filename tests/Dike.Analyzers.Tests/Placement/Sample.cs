namespace Dike.Analyzers.Tests.Placement;

/// <summary>What an attribute stands on, which decides the places that C# allows.</summary>
internal enum Target
{
    Assembly,
    Class,
    Field,
    StaticMethod,
    Member,
}

/// <summary>One use of an attribute. In its sources, <c>Self</c> stands for the machine.</summary>
/// <param name="Name">Its namespace.</param>
/// <param name="Mark">The attribute, without brackets.</param>
/// <param name="Target">What it stands on.</param>
internal sealed record Sample(string Name, string Mark, Target Target)
{
    public const string PropertyBody = " { get; set => field = value; }";

    /// <summary>The member's head. <c>$</c> is the attribute, <c>%</c> a modifier, and <c>#</c> the <c>[Command]</c> that it needs besides.</summary>
    public string Head { get; init; } = "";

    public string Body { get; init; } = "";

    /// <summary>Members that stay in the machine.</summary>
    public string Rest { get; init; } = "";

    /// <summary>Types that go wherever the attribute does.</summary>
    public string Types { get; init; } = "";

    /// <summary>Whether the member belongs to a stored class, and not to the machine.</summary>
    public bool IsInStoredType { get; init; }

    /// <summary>What the generated code has only if the attribute works. Needed if neither the contract nor a diagnostic shows that.</summary>
    public string Evidence { get; init; } = "";

    /// <summary>The places that the build refuses, each with the diagnostic's id and words of its advice.</summary>
    public (Place[] Places, string Error)[] Refused { get; init; } = [];

    public string Attribute => string.Concat(Mark.TakeWhile(char.IsLetter));
}
