namespace Dike.Analyzers.Rules;

/// <summary>The kinds of rules, and where a rule's page is.</summary>
internal static class RuleCategory
{
    /// <summary>What a handler does must be equal on every replica.</summary>
    public const string Determinism = "Dike.Determinism";

    /// <summary>Who may touch the state when, and how a handler ends.</summary>
    public const string State = "Dike.State";

    /// <summary>What a machine must look like for the generator to serve it.</summary>
    public const string Shape = "Dike.Shape";

    /// <summary>What was stored and sent by earlier builds must still be understood.</summary>
    public const string Contract = "Dike.Contract";

    /// <summary>The page of a rule: its name is the rule's id. The target WriteDocsAddress supplies the address.</summary>
    public static string HelpLink(string id) => $"{DocsAddress.Root}analyzers/rules/{id}{DocsAddress.Extension}";
}
