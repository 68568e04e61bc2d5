using Dike.Cli.Contracts;
using Dike.Compatibility;
using Dike.Workflows;

namespace Dike.Cli.Workflows;

/// <summary>A retired method or a patch, and the instances that would be stranded without it.</summary>
/// <param name="Kind"><c>retired</c> or <c>patch</c>.</param>
/// <param name="Name">Its name.</param>
internal sealed record CodeUse(string Kind, string Name)
{
    public long Instances { get; set; }

    /// <summary>The key of one of them, or null.</summary>
    public string? Example { get; set; }
}

/// <summary>Counts the instances that need each retired method and each patch of a build.</summary>
internal sealed class UnusedCode(BuiltWorkflow[] methods)
{
    public const string Retired = "retired", Patch = "patch";

    public CodeUse[] Uses { get; } =
    [
        .. methods.Where(method => method.IsRetired).Select(method => new CodeUse(Retired, method.Name)),
        .. methods.SelectMany(method => method.Outline.Patches).Distinct().Select(patch => new CodeUse(Patch, patch)),
    ];

    /// <summary>The instances whose code no method of the build has.</summary>
    public long Unknown { get; private set; }

    /// <summary>A failed instance counts, because a retry or a cancel may run its code.</summary>
    public void Add(string key, WorkflowStatus status)
    {
        if (status is not { Phase: WorkflowPhase.Running or WorkflowPhase.Failed, Code: { Length: > 0 } code })
        {
            return;
        }

        BuiltWorkflow? own = methods.OrderBy(method => method.IsRetired).FirstOrDefault(method => method.Has(code));
        Unknown += own is null ? 1 : 0;
        foreach (CodeUse use in Uses.Where(one => own is null || Needs(own, code, one)))
        {
            use.Instances++;
            use.Example ??= key;
        }
    }

    /// <summary>An instance that has a patch ahead shows the code that takes it.</summary>
    private static bool Needs(BuiltWorkflow own, string code, CodeUse use)
    {
        if (use.Kind == Retired)
        {
            return own.IsRetired && own.Name == use.Name;
        }

        WorkflowOutline outline = own.Outline;
        return outline.Patches.Contains(use.Name)
            && !outline.Variants.Index().Any(one => WorkflowOutline.CodeOf(one.Item.Hash) == code && outline.Takes(one.Index, use.Name) == true);
    }
}
