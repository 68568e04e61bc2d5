using Dike.Compatibility;
using Dike.Workflows;

namespace Dike.Cli.Contracts;

/// <summary>What nodes will say of the running instances of a workflow, by the hashes that the older build may have left them on.</summary>
internal sealed class WorkflowForecast(BuiltWorkflow[] older, BuiltWorkflow[] newer)
{
    /// <summary>The instances that no method of the newer build claims.</summary>
    public IEnumerable<string> Refusals =>
    [
        .. from was in Edited
           let lost = StampsOf(was).Where(stamp => FindSuccessor(was, stamp) is null).ToArray()
           where lost.Length > 0
           select Refuse(Describe(was, lost), Advise(was, lost)),
        .. from code in Inherited
           where !newer.Any(method => method.Continues(code.Pin))
           let successor = SuccessorOf(code.Method)
           select Refuse(
               Describe(code.Pin),
               $"This build no longer continues it. Wait until its instances have ended, or {Continue(successor, [code.Pin])}"),
    ];

    /// <summary>The instances that another method claims, if their steps match.</summary>
    public IEnumerable<string> Doubts =>
    [
        .. from was in Edited
           from stamp in StampsOf(was)
           let successor = FindSuccessor(was, stamp)
           where successor is not null
           group stamp by (Was: was, Successor: successor) into claimed
           select Doubt(Describe(claimed.Key.Was, [.. claimed]), claimed.Key.Successor),
        .. from was in Edited
           where !newer.Any(method => method.Continues(was.Pin))
               && StampsOf(was).All(stamp => FindSuccessor(was, stamp) is not null)
           select $"a workflow is running on {Describe(was.Pin)}, because it has taken no step since release 0.4.",
        .. from code in Inherited
           from method in newer.Where(one => one.Continues(code.Pin)).Take(1)
           where method.Pin != code.Method.Pin
           select Doubt(Describe(code.Pin), method),
    ];

    /// <summary>The methods of the older build that the newer one does not have exactly.</summary>
    private IEnumerable<BuiltWorkflow> Edited => older.Where(was => newer.Length > 0 && !newer.Any(method => method.Pin == was.Pin));

    /// <summary>An instance that the older build continues stays on its earlier code until its next step.</summary>
    private IEnumerable<(string Pin, BuiltWorkflow Method)> Inherited => older
        .SelectMany(method => method.Continued, (method, pin) => (Pin: pin, Method: method))
        .DistinctBy(code => WorkflowPins.Shorten(code.Pin))
        .Where(code => newer.Length > 0 && !newer.Concat(Edited).Any(method => method.Has(code.Pin)));

    /// <summary>One for each way in which an instance can have passed the patches.</summary>
    private static IEnumerable<CodeStamp> StampsOf(BuiltWorkflow was)
    {
        WorkflowOutline outline = was.Outline;
        return Enumerable.Range(0, outline.Variants.Count)
            .Select(variant => CodeStamp.Of(outline, [.. outline.Patches.Select(patch => (patch, outline.Takes(variant, patch) == true))]))
            .DistinctBy(stamp => stamp.Code);
    }

    private static string Describe(string pin) => pin == WorkflowPins.Any ? "earlier code" : $"code {WorkflowPins.Shorten(pin)}";

    private static string Describe(BuiltWorkflow was, CodeStamp[] stamps) =>
        "code " + string.Join(" or ", stamps.Select(stamp => WorkflowPins.Shorten(stamp.Code ?? was.Pin)));

    private static string Refuse(string code, string advice) => $"refuse outside Development, if a workflow is running on {code}: {advice} "
        + "A failed one counts until it has compensated. 'dike workflows list' shows the code of each instance.";

    private static string Doubt(string code, BuiltWorkflow method) =>
        $"a workflow is running on {code}, and its recorded steps do not match {method.Name}, or cannot be compared with it.";

    private static string Continue(BuiltWorkflow successor, string[] codes)
    {
        string[] continued = [.. successor.Continued.Union(codes[..^1].Select(WorkflowPins.Shorten))];
        return $"continue on {successor.Name} with {WorkflowPins.AttributeFor(continued, codes[^1])}.";
    }

    private BuiltWorkflow? FindSuccessor(BuiltWorkflow was, CodeStamp stamp) =>
        Array.Find(newer, method => stamp.IsKeptBy(method.Outline))
        ?? Array.Find(newer, method => method.Continues(was.Pin) || method.Continues(stamp.Code ?? was.Pin));

    private BuiltWorkflow SuccessorOf(BuiltWorkflow was) =>
        Array.Find(newer, method => method.Name == was.Name) ?? Array.Find(newer, method => !method.IsRetired) ?? newer[0];

    private string Advise(BuiltWorkflow was, CodeStamp[] lost)
    {
        BuiltWorkflow successor = SuccessorOf(was);
        bool hasSameSource = lost[0].Matching(successor.Outline).Any();
        string[] codes = hasSameSource ? [was.Pin] : [.. lost.Select(stamp => stamp.Code ?? was.Pin)];
        string continues = Continue(successor, codes);
        if (successor.Name != was.Name && was.IsRetired)
        {
            return $"This build lacks {was.Name}. Keep it until 'dike workflows unused' says that it can go, or {continues}";
        }

        (CodeStamp stamp, WorkflowOutline outline) = (lost[0], successor.Outline);
        if (lost.Length < StampsOf(was).Count() && was.Outline.Patches.Except(outline.Patches).FirstOrDefault() is { } patch)
        {
            return $"This build lacks the patch \"{patch}\". Keep it until 'dike workflows unused' says that it can go, "
                + "or until the instances that have taken it have ended, if this is a rollback.";
        }

        BuiltWorkflow? copy = Array.Find(newer, method => method.IsRetired && (method == successor || !older.Any(one => one.Name == method.Name)));
        string[] changes = stamp.FindChanges(outline);
        string advice = copy is null
            ? $"{was.Name} has changed{WorkflowPins.List(changes)}. {WorkflowPins.AdviseOnEdit(changes, codes, WorkflowPins.Patch)}"
            : $"The retired {copy.Name} differs from it{WorkflowPins.List(stamp.FindChanges(copy.Outline))}. {WorkflowPins.RestoreCopy}";
        return $"{advice}Only if running instances should get the changes, {continues}";
    }
}
