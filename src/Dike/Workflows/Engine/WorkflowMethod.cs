using System.ComponentModel;
using Dike.Compatibility;

namespace Dike.Workflows;

/// <summary>The current or a retired method of a workflow. Made by generated code.</summary>
/// <typeparam name="T">The machine's class.</typeparam>
/// <param name="name">The method's name.</param>
/// <param name="continues">See <see cref="WorkflowAttribute.Continues"/>.</param>
/// <param name="run">Calls it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowMethod<T>(string name, string[] continues, Func<WorkflowContext<T>, WorkflowTask> run)
    where T : class, IStateMachine<T>
{
    /// <summary>See <see cref="WorkflowAttribute.AcceptsUncomparedArguments"/>.</summary>
    public bool AcceptsUncomparedArguments { get; init; }

    internal string Name => name;

    internal string[] Continued => continues;

    internal Func<WorkflowContext<T>, WorkflowTask> Run => run;

    /// <summary>The hash of the method and of all that it reaches.</summary>
    internal string Pin => field ??=
        LoadedCode.HashOf(CodePart.Parse(T.CodeHashes).Parts.Single(part => part.Name == CodePart.WorkflowPrefix + name), typeof(T).Assembly);

    /// <summary>A node refuses a machine that lacks its outlines.</summary>
    internal WorkflowOutline Outline => field ??= WorkflowOutline.Parse(T.WorkflowOutlines).First(outline => outline.Method == name);

    private CodeStamp PlainStamp => field ??= CodeStamp.Of(Outline, []);

    internal CodeStamp StampWith((string Name, bool IsTaken)[] patches) => patches is [] ? PlainStamp : CodeStamp.Of(Outline, patches);

    internal bool Continues(WorkflowHistory history) => WorkflowPins.Continue(continues, history.Pin) || Names(history);

    /// <summary>Whether it continues an instance by its hash, and not by <c>*</c>.</summary>
    internal bool Names(WorkflowHistory history) => WorkflowPins.Name(continues, history.Pin) || WorkflowPins.Name(continues, history.Code);
}
