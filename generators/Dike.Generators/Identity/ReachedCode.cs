using System.Reflection.Metadata;
using System.Text;
using Dike.Compatibility;

namespace Dike.Generators.Identity;

/// <summary>Collects what a workflow reaches in one library, exactly and as a summary.</summary>
internal sealed class ReachedCode(LibraryMethods library)
{
    private readonly HashSet<MethodDefinitionHandle> _methods = [];
    private readonly HashSet<string> _types = [];
    private readonly SortedSet<string> _summaries = new(StringComparer.Ordinal);
    private readonly StringBuilder _text = new();

    /// <param name="member">A member of this library.</param>
    /// <param name="isEntry">Whether another assembly names it, so that its name counts even if it is a helper.</param>
    /// <returns>What the new methods use.</returns>
    public List<LibraryMember> Add(LibraryMember member, bool isEntry)
    {
        List<LibraryMember> uses = [];
        if (member.Name is null && _types.Add(member.Type))
        {
            List<(string Assembly, string Type)> ancestors = library.AncestorsOf(member.Type);
            uses.AddRange(ancestors.Where(one => one.Assembly.Length > 0).Select(one => LibraryMember.OfType(one.Assembly, one.Type)));
            _text.Append($"{MethodText.NameOf(member.Type)}:{string.Join(",", ancestors.Select(one => MethodText.NameOf(one.Type)))}\n");
        }

        if (isEntry && library.IsNameless(member))
        {
            _text.Append($"{member.Name}={MethodText.NamelessOf(member.Type, member.Name!)}\n");
        }

        foreach (MethodDefinitionHandle method in library.Find(member).Where(_methods.Add))
        {
            MethodSummary summary = library.Summarize(method);
            _summaries.Add(string.Join("\0", summary.Facts));
            MethodText text = library.TextOf(method);
            _text.Append(text.Text).Append('\n');
            uses.AddRange(summary.Uses.Concat(text.Types));
        }

        return uses;
    }

    public LibraryMark ToMark(string assembly)
    {
        string summary = string.Join("\n", _summaries.Where(facts => facts.Length > 0).Prepend(assembly));
        uint ofDebug = WorkflowOutlines.ShortHashOf("debug " + summary);
        uint ofRelease = WorkflowOutlines.ShortHashOf("release " + summary);
        return new(
            "the code that it calls in " + assembly,
            Exact: WorkflowOutlines.ShortHashOf($"{assembly}\n{MethodText.NumberNames(_text.ToString())}"),
            Summary: library.IsDebug ? ofDebug : ofRelease,
            OtherSummary: library.IsDebug ? ofRelease : ofDebug,
            MustMatch: !library.IsPackage);
    }
}
