namespace Dike.Workflows;

/// <summary>The rules for the hash of the code that an instance runs on, shared by nodes and the forecast of a deploy.</summary>
internal static class WorkflowPins
{
    public const string Any = "*";

    public const string KeepRetired = "Keep the old method under another name as [Workflow(Retired = true)], so that its instances end on it. ";

    public const string Patch = "Put new or removed steps under if (flow.Patched(\"name\")), which needs no copy. ";

    public const string RestoreCopy = "Give the copy the constants, helpers and types that it had. ";

    private const int ShownDigits = 8, ShownChanges = 8;

    /// <summary>How the labels of changes begin. A copy can have its own helpers and constants, because their names do not count.</summary>
    private static readonly string[] CopiedAlong = ["the helper ", "the constant "];

    /// <inheritdoc cref="CopiedAlong"/>
    private static readonly string[] SharedWithCopy = ["the type ", "the member ", "an extension block ", "the code that ", "the default "];

    /// <summary>A pin as messages show it.</summary>
    public static string Shorten(string pin) => pin[..Math.Min(pin.Length, ShownDigits)];

    /// <summary>Whether the values of <see cref="WorkflowAttribute.Continues"/> name a pin.</summary>
    public static bool Continue(string[] continued, string pin) => continued.Contains(Any) || Name(continued, pin);

    /// <summary>The same without <see cref="Any"/>.</summary>
    public static bool Name(string[] continued, string pin) =>
        Array.Exists(continued, one => pin.StartsWith(one, StringComparison.OrdinalIgnoreCase));

    /// <summary>The words that follow "has changed" or "differs". Empty if no change is known.</summary>
    public static string List(string[] changes) =>
        changes is [] ? "" : $" in: {string.Join("; ", changes.Take(ShownChanges))}{(changes.Length > ShownChanges ? "; and more" : "")}";

    /// <summary>How running instances can keep their steps after an edit.</summary>
    /// <param name="changes">What the edit has changed.</param>
    /// <param name="codes">The hashes of the instances' code.</param>
    /// <param name="patch">The advice on patches, which cannot hide a change that a copy would share.</param>
    public static string AdviseOnEdit(string[] changes, string[] codes, string patch)
    {
        string[] shared = Array.FindAll(changes, change => BeginsWithAny(change, SharedWithCopy));
        if (shared is [])
        {
            return patch + KeepRetired + (Array.Exists(changes, change => BeginsWithAny(change, CopiedAlong)) ? RestoreCopy : "");
        }

        return $"A copy of the old method would share the change{List(shared)}. If running instances may get that change, keep the old method "
            + $"under another name as [Workflow(Retired = true, Continues = \"{string.Join(", ", codes.Select(Shorten))}\")]. "
            + "Otherwise revert it until they have ended. ";

        static bool BeginsWithAny(string change, string[] labels) =>
            Array.Exists(labels, label => change.StartsWith(label, StringComparison.Ordinal));
    }

    /// <summary>The attribute that continues one more pin.</summary>
    public static string AttributeFor(string[] continued, string pin) =>
        $"[Workflow(Continues = \"{string.Join(", ", continued.Union([Shorten(pin)]))}\")]";
}
