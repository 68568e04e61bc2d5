using Dike.Workflows;

namespace Dike.Testing.Tests.Pairs;

/// <summary>Has a unique value, an index and an expiry on the one member that every feature writes.</summary>
[StateMachine(ExpireAfter = "630m")]
[DikeUnique("Name", nameof(_name)), StateIndex("ByName", nameof(_name))]
internal sealed partial class Berth
{
    private string _name = "";
    private int _renames;

    [Command]
    public void Rename(string name) => (_name, _renames) = (name, _renames + 1);

    [Command]
    public void RenameAfter(string name, TimeSpan delay, CommandContext context) => context.After(this, delay).Rename(name);

    [Command]
    public void Leave(bool dropWork, CommandContext context) => context.Erase(dropWork);

    [Query]
    public string Read() => $"{_name}/{_renames}";
}

/// <summary>The next build, with another state and another handler. Callers see no difference.</summary>
[StateMachine("Berth", ExpireAfter = "630m")]
[DikeUnique("Name", nameof(_name)), StateIndex("ByName", nameof(_name))]
internal sealed partial class NextBerth
{
    private string _name = "";
    private int _renames;
    private string _formerName = "";

    [Command]
    public void Rename(string name) => (_formerName, _name, _renames) = (_name, name, _renames + 1);

    [Command]
    public void RenameAfter(string name, TimeSpan delay, CommandContext context) => context.After(this, delay).Rename(name);

    [Command]
    public void Leave(bool dropWork, CommandContext context) => context.Erase(dropWork);

    [Query]
    public string Read() => $"{_name}/{_renames}";

    [Query]
    public string FormerName() => _formerName;
}

/// <summary>Renames a berth later. Its state is the name that it has given, or the code of the rejection.</summary>
[StateMachine, StateIndex("ByOutcome", nameof(_outcome))]
internal sealed partial class Renaming
{
    public const int DelayMinutes = 105;

    [DikeWorkflowState]
    private string _outcome = "";

    [Workflow]
    private static async WorkflowTask Run(string name, WorkflowContext<Renaming> flow)
    {
        await flow.Delay(TimeSpan.FromMinutes(DelayMinutes));
        try
        {
            await flow.Ask<Berth>(flow.Key).Rename(name);
            flow.State = name;
        }
        catch (WorkflowStepException error) when (error.Code is "unique-taken" or "erased")
        {
            flow.State = error.Code;
        }
    }
}

/// <summary>Changes berths by procedures. It puts them into its log, so only its own pairs have it.</summary>
[StateMachine]
internal sealed partial class Pilot
{
    private int _timers;

    [Command]
    public void RenameAfter(string key, string name, TimeSpan delay, CommandContext context)
    {
        _timers++;
        context.After(this, delay).Rename(key, name);
    }

    [Procedure]
    private static void Rename(string key, string name, ProcedureContext call) => call.Berth(key).Rename(name);

    /// <returns>The keys in the order of their names.</returns>
    [Procedure]
    private static string[] Swap(string one, string other, ProcedureContext call)
    {
        string first = call.Berth(one).Read().Split('/')[0];
        call.Berth(one).Rename(call.Berth(other).Read().Split('/')[0]);
        call.Berth(other).Rename(first);
        return [.. call.BerthPartitions().ByName()];
    }
}

/// <summary>The same for the next build of the berths.</summary>
[StateMachine("Pilot")]
internal sealed partial class NextPilot
{
    private int _timers;

    [Command]
    public void RenameAfter(string key, string name, TimeSpan delay, CommandContext context)
    {
        _timers++;
        context.After(this, delay).Rename(key, name);
    }

    [Procedure]
    private static void Rename(string key, string name, ProcedureContext call) => call.NextBerth(key).Rename(name);

    [Procedure]
    private static string[] Swap(string one, string other, ProcedureContext call)
    {
        string first = call.NextBerth(one).Read().Split('/')[0];
        call.NextBerth(one).Rename(call.NextBerth(other).Read().Split('/')[0]);
        call.NextBerth(other).Rename(first);
        return [.. call.NextBerthPartitions().ByName()];
    }
}
