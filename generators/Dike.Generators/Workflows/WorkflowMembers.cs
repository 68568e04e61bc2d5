using Dike.Compatibility;
using Dike.Generators.Expansion;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using static Dike.Generators.Emitting.GeneratedNames;
using static Dike.Generators.Expansion.MemberWriter;

namespace Dike.Generators.Workflows;

/// <summary>Writes the fields, commands and queries that make a workflow an ordinary machine. Stored data depends on their names.</summary>
internal sealed partial class WorkflowMembers(WorkflowShape workflow, StepShape[] steps, MemberWriter writer)
{
    public const string Space = "global::Dike.Workflows";

    private const string Array = "global::System.Collections.Immutable.ImmutableArray";
    private const string Guid = "global::System.Guid";
    private const string Engine = "DikeWorkflow.Engine";

    private readonly string _machine = TypeNames.ForCodec(workflow.Machine);

    private IParameterSymbol[] Inputs => [.. workflow.Methods.SelectMany(WorkflowShape.InputOf).Select(workflow.StoredAs)
        .Distinct<IParameterSymbol>(SymbolEqualityComparer.Default)];

    /// <summary>The step that this workflow is to a parent.</summary>
    private string AsStep => "workflow " + WireNameOf(workflow.Machine);

    public void Write() => writer.InMachine(() =>
    {
        WriteFields();
        WriteStart();
        WriteControls();
        WriteOutcomes();
        WriteQueries();
        WriteInteraction();
        if (writer.HasBodies)
        {
            WriteEngine();
        }
    });

    private static string FieldOf(string step) => "_" + WorkflowShape.IdOf(step);

    private static string AccessOf(params IEnumerable<ITypeSymbol?> types) =>
        types.All(type => type is null || MachineParser.IsPublic(type)) ? "public" : "internal";

    private static string SpanOf(string? time) =>
        time is null ? "null" : $"new global::System.TimeSpan({DefaultValues.Literal((long)Durations.TicksOf(time))})";

    private static string Generic(string type, ITypeSymbol? value) => value is null ? type : $"{type}<{TypeNames.ForClient(value)}>";

    /// <summary>The attributes by which an argument migrates, for a parameter or a field that holds it.</summary>
    private static string MarksOf(IParameterSymbol input, string prefix) => string.Concat(
        from mark in input.GetAttributes()
        where mark.AttributeClass?.ToDisplayString() is KnownNames.RenamedFromAttribute or KnownNames.SameUnitAsAttribute
        select $"[global::{(mark.NamedArguments.IsEmpty ? mark.ToString().Replace("(\"", "(\"" + prefix) : mark.ToString())}] ");

    private void WriteFields()
    {
        writer.Code.Line(GeneratedCode).Line($"private {Array}<byte> _workflow = [];").Line();
        (string Name, ITypeSymbol? Type, string Marks)[] fields =
        [
            ("result", workflow.Result, ""),
            .. Inputs.Select(input => ("input " + input.Name, input.Type, MarksOf(input, FieldOf("input ")))),
            .. workflow.Signals.Select(signal => ("signal " + signal.Name, signal.Type, "")),
            .. steps.Select(step => (step.Name, step.Value, "")),
        ];
        foreach ((string name, ITypeSymbol? type, string marks) in fields.Where(one => one.Type is not null))
        {
            writer.Code.Line(GeneratedCode).Line($"{marks}private {Generic(Array, type)} {FieldOf(name)} = [];").Line();
        }
    }

    private void WriteStart()
    {
        IParameterSymbol[] input = WorkflowShape.InputOf(workflow.Current);
        string[] parameters = [.. input.Select(one => MarksOf(one, "") + Declare(one))];
        string access = AccessOf(input.Select(one => one.Type).Append(workflow.Result));
        string values = $"[{List(NamesOf(input))}]";
        string refused = Interaction.Reuse == 0 ? "A second start" : "A start that its <c>Reuse</c> does not allow";
        Summary($"Starts <c>{workflow.Name}</c> on this key. {refused} is rejected with <c>already-started</c>.");
        Command(Text(GeneratedCommands.Start), access, "Start" + workflow.Name, parameters, "Start", values);
        Command(
            $"{Text(GeneratedCommands.RunAsChild)}, Internal = true",
            access,
            GeneratedCommands.RunAsChild + workflow.Current.Name,
            ["string __parent", $"{Guid} __step", .. parameters],
            "StartChild",
            $"__parent, __step, {values}");
    }

    private void WriteControls()
    {
        foreach ((string name, ITypeSymbol type) in workflow.Signals)
        {
            Summary("Sends the workflow a signal. It is kept until the workflow reads it, also before the start.");
            string[] parameters = [$"{TypeNames.ForClient(type)} signal"];
            string command = GeneratedCommands.SignalPrefix + name;
            Command(Text(command), AccessOf(type), "Signal", parameters, "Signal", $"{Text("signal " + name)}, signal");
        }

        Summary("Cancels the workflow. It may still be compensating when this returns.");
        Command(Text(GeneratedCommands.Cancel), "public", "Cancel", [$"{Space}.WorkflowCancelMode mode = default"], "Cancel", "mode");
        Summary("Resumes a failed workflow. From its start, all steps run again.");
        Command(Text(GeneratedCommands.Retry), "public", "Retry", ["bool fromStart = false"], "Retry", "fromStart");
        Command("Internal = true", "private", GeneratedCommands.Timer, ["int step"], "Wake", "step");
        string[] notice = [$"{Guid} step", $"{Space}.WorkflowCancelMode? cancel", "bool isWaiting"];
        Command("Internal = true", "private", GeneratedCommands.Notify, notice, "FollowParent", "step, cancel, isWaiting");
        Command("Internal = true", "private", GeneratedCommands.Discarded, [$"{Guid} step"], "FailDiscarded", "step");
        writer.Code.Line(GeneratedCode).Line("[global::Dike.CommandAttribute(Internal = true)]");
        writer.Method($"private void {GeneratedCommands.Failed}(global::Dike.CommandContext context)", $"{Engine}.RaiseAlarm(this, context)");
    }

    private void WriteOutcomes()
    {
        Outcome(AsStep, AccessOf(workflow.Result), "AskResult", workflow.Result);
        foreach (StepShape step in steps.Where(one => one.Name != AsStep))
        {
            Outcome(step.Name, "private", step.Handler.IsEffect ? "EffectResult" : "AskResult", step.Value);
        }

        void Outcome(string step, string access, string type, ITypeSymbol? value)
        {
            bool isEffect = type == "EffectResult";
            string failure = isEffect ? "result.StoredError" : "result.Code, result.Error";
            string arguments = List("result.Id", failure, value is null ? "null" : "result.Value");
            string[] parameters = [$"global::Dike.{Generic(type, value)} result"];
            Command("Internal = true", access, WorkflowShape.CommandOf(step), parameters, isEffect ? "ReceiveEffect" : "Receive", arguments);
        }
    }

    private void WriteQueries()
    {
        const string Status = $"{Engine}.StatusOf(this, context)";
        Query(GeneratedCommands.StatusQuery, "Where the workflow stands, and what it waits for.", $"public {Space}.WorkflowStatus", Status);
        const string Steps = $"{Engine}.StepsOf(this)";
        Query(GeneratedCommands.StepsQuery, "The workflow's steps since it last started.", $"public {Array}<{Space}.WorkflowStep>", Steps);
        if (workflow.Result is { } result)
        {
            string value = TypeNames.ForClient(result).TrimEnd('?') + "?";
            string type = $"{AccessOf(result)} ({Space}.WorkflowStatus Status, {value} Value)";
            string body = $"({Status}, ({value}){Engine}.ResultOf(this))";
            Query(GeneratedCommands.ResultQuery, "The status, and the value of a workflow that has completed.", type, body);
        }

        void Query(string wireName, string summary, string type, string body)
        {
            string name = wireName.Substring(GeneratedCommands.WorkflowPrefix.Length);
            Summary(summary);
            writer.Code.Line(GeneratedCode).Line($"[global::Dike.QueryAttribute({Text(wireName)})]");
            writer.Method($"{type} {name}(global::Dike.QueryContext context)", body);
        }
    }

    private void WriteEngine()
    {
        string calls = Beside(workflow.Machine, "{0}ScheduleExtensions");
        string answer = workflow.Result is not { } result
            ? "outcome"
            : $"new(outcome.Id, value is null ? default : ({TypeNames.ForClient(result)})value, outcome.Outcome, outcome.Code, outcome.Error)";
        string[] arguments =
        [
            $"new(static machine => ref (({_machine})machine)._workflow, {ValuesOf("result", workflow.Result)}, new()",
            "{",
            .. Inputs.Select(input => $"    [{Text(input.Name)}] = {ValuesOf("input " + input.Name, input.Type)},"),
            "},",
            "[",
            .. workflow.Signals.Select(signal => StepType("signal " + signal.Name, 0, false, signal.Type) + ","),
            .. UpdateTypes,
            .. steps.Select(step => StepType(step.Name, step.Shape, step.IsCompensation, step.Value)
                + (step.HasPlainArguments ? " { HasPlainArguments = true }," : ",")),
            $"]){CatalogOptions()},",
            $"new({calls}.{GeneratedCommands.Timer}, {calls}.{GeneratedCommands.Failed}, {calls}.{GeneratedCommands.Notify},",
            $"    static (to, outcome, value) => {calls}.{WorkflowShape.CommandOf(AsStep)}(to, {answer})),",
            "[",
            .. workflow.Methods.Select(MethodOf),
            "],",
            $"{SpanOf(workflow.KeepFor)}){EngineOptions(calls)};",
        ];
        writer.Code.Line(GeneratedCode);
        writer.Method(
            $"static global::System.Func<{_machine}, string, string?>? global::Dike.IStateMachine<{_machine}>.FindRefusal", $"{Engine}.FindRefusal");
        writer.Code.Line(GeneratedCode).Open("private static class DikeWorkflow");
        writer.Code.Line($"internal static readonly {Space}.WorkflowEngine<{_machine}> Engine = new(");
        writer.Code.Line(string.Join("\n", arguments.Select(line => "    " + line))).Close();
    }

    /// <summary>The object initializer of the engine; empty if it needs none.</summary>
    private string EngineOptions(string calls)
    {
        List<string> options = [];
        if (workflow.KeepEarlySignalsFor is { } time)
        {
            options.Add($"KeepEarlySignalsFor = {SpanOf(time)}");
        }

        if (workflow.Signals.Length > 0)
        {
            IEnumerable<string> senders = workflow.Signals.Select(signal =>
                $"[{Text("signal " + signal.Name)}] = static (to, signal) => {calls}.Signal(to, ({TypeNames.ForClient(signal.Type)})signal)");
            options.Add($"Signals = {{ {List(senders)} }}");
        }

        return options.Count == 0 ? "" : $" {{ {List(options)} }}";
    }

    private string StepType(string name, uint shape, bool isCompensation, ITypeSymbol? value) =>
        $"    new({Text(name)}, {Text(WorkflowShape.CommandOf(name))}, {Number(shape)}, "
        + $"{DefaultValues.Literal(isCompensation)}, {ValuesOf(name, value)})";

    private string MethodOf(IMethodSymbol method)
    {
        IEnumerable<string> arguments = method.Parameters.Select(one => WorkflowShape.IsContext(one.Type)
            ? "flow"
            : $"flow.ReadInput<{TypeNames.ForClient(one.Type)}>({Text(workflow.StoredAs(one).Name)}, [{DefaultValues.Of(one)}])");
        return $"    new({Text(method.Name)}, [{List(WorkflowShape.ContinuedBy(method).Select(Text))}], "
            + $"static flow => {_machine}.{TypeNames.Identifier(method.Name)}({List(arguments)}))"
            + (WorkflowShape.AcceptsUncomparedArguments(method) ? " { AcceptsUncomparedArguments = true }," : ",");
    }

    private string ValuesOf(string step, ITypeSymbol? value) =>
        value is null ? "null" : $"{Generic(Space + ".WorkflowValues.Of", value)}(static machine => ref (({_machine})machine).{FieldOf(step)})";

    private void Summary(string text) => writer.Code.Line($"/// <summary>{text}</summary>");

    private void Command(string options, string access, string name, string[] parameters, string call, string arguments)
    {
        writer.Code.Line(GeneratedCode).Line($"[global::Dike.CommandAttribute({options})]");
        writer.Method(
            $"{access} global::Dike.Reply {name}({List(["global::Dike.CommandContext __context", .. parameters])})",
            $"{Engine}.{call}(this, __context, {arguments})");
    }
}
