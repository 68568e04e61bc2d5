namespace Dike.Analyzers.Catalogue;

/// <summary>One line of <c>symbols.tsv</c>: plain text, free of symbols, so it may be shared by all compilations.</summary>
/// <param name="Fault">What it is about.</param>
/// <param name="Verdict">How bad it is.</param>
/// <param name="DocumentationId">For example <c>P:System.DateTime.UtcNow</c>; with <c>(*)</c> for all overloads.</param>
/// <param name="Condition">When it holds.</param>
/// <param name="Advice">What to do instead, as the message says it.</param>
internal sealed record CatalogueRow(Fault Fault, Verdict Verdict, string DocumentationId, Condition Condition, string Advice)
{
    /// <summary>Whether the row stands for all members of a type and of the types derived from it.</summary>
    public bool IsType => DocumentationId[0] == 'T';

    /// <summary>The full name of the type that it is about.</summary>
    public string TypeName => IsType ? Path : Path.Substring(0, Path.LastIndexOf('.'));

    /// <summary>The full name of the type or member, without parameters.</summary>
    public string Path => DocumentationIds.WithoutSignature(DocumentationId).Substring(2);
}
