extern alias Analysis;

using System.Globalization;
using System.Reflection;
using System.Text;
using Analysis::Dike.Analyzers;
using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Dike.Wire;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Generators.Tests.PlainObjects;

/// <summary>A machine gives the results of the plain object, or fails cleanly, or the build says why not.</summary>
public sealed class PlainObjectTests
{
    private const int Steps = 6;

    private static readonly Case[] All = [.. ValueCases.All, .. ConstructorCases.All, .. LayoutCases.All, .. ReferenceCases.All];

    // Both tiers compile the cases that the tests below name.
    private static readonly Dictionary<string, Case> Cases = Tier.Sample(All)
        .Union(All.Where(one => one.Name.StartsWith("Json", StringComparison.Ordinal) || one.Name == "KeysViewFromConstructor"))
        .ToDictionary(one => one.Name);

    private static readonly string[] Sources = [.. Cases.Values.Select(one => one.Source)];
    private static readonly Lazy<Assembly> Built = new(() => Consumer.Of(Sources).Load());
    private static readonly Lazy<Task<ILookup<string?, Diagnostic>>> Reported = new(AnalyzeAsync);

    private enum History
    {
        Live,
        Restored,
        AfterRejections,
        InTransactions,
    }

    public static TheoryData<string> Names => [.. Cases.Keys];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Names))]
    public async Task Machine_BehavesLikeThePlainObjectOrSaysWhyNot(string name)
    {
        Case one = Cases[name];
        Diagnostic[] reported = [.. (await Reported.Value)[one.Source]];
        Outcome[] runs = [.. Enum.GetValues<History>().Select(history => Run(name, history, FeatureLevels.Records))];
        bool fails = one is { Rule: null, Words: not null };
        string plain = RunPlain(name, fails);
        bool isRight = runs.All(run => run.Shown == plain && run.States == runs[0].States && run.Errors.Count == (fails ? Steps : 0));

        // A diagnostic on a machine that behaves is a false alarm.
        Assert.True(
            isRight == (one.Rule is null) && reported.Select(found => found.Id).Distinct().SequenceEqual(one.Rule is null ? [] : [one.Rule]),
            $"[{string.Join("; ", reported.AsEnumerable())}] {plain} against {string.Join(" | ", runs.Select(run => run.Shown))}");
        Assert.All(
            fails ? runs[0].Errors : reported.Select(found => found.GetMessage(CultureInfo.InvariantCulture)),
            message => Assert.Contains(one.Words!, message, StringComparison.Ordinal));
        Assert.All(reported, found => Assert.Equal(one.IsError, found.Severity == DiagnosticSeverity.Error));
    }

    [Theory]
    [InlineData("JsonInDictionary", "Live", "1 2 3 4 5 6")]
    [InlineData("JsonInList", "Live", "1 2 3 4 5 6")]
    [InlineData("JsonInQueue", "Live", "1 2 3 4 5 6")]
    [InlineData("JsonInPlainListDisposedLater", "Live", "1 1 2 2 3 3")]
    [InlineData("KeysViewFromConstructor", "InTransactions", "1 0 0 0 0 0")]
    public void CommandsBelowLevel4_KeepTheirReleasedResults(string name, string history, string shown) =>
        Assert.Equal(shown, Run(name, Enum.Parse<History>(history), level: 0, exports: false).Shown);

    [Theory]
    [InlineData("JsonNeverDisposed")]
    [InlineData("JsonOverwritten")]
    public void CopyOfADisposableValue_KeepsTheStateBytes(string name) =>
        Assert.Equal(Run(name, History.Live, level: 0).States, Run(name, History.Live, FeatureLevels.Records).States);

    private static async Task<ILookup<string?, Diagnostic>> AnalyzeAsync()
    {
        // Stands for the generated code, which would take the analyzers' driver long to bind.
        string generated = string.Concat(Cases.Keys.Select(name => $"partial class {name} {{ partial void OnRestored(); }}"));
        Compilation project = Consumer.Compile([.. Sources, generated]);
        IEnumerable<Diagnostic> all = await project.WithOptions(project.Options.WithGeneralDiagnosticOption(ReportDiagnostic.Default))
            .WithAnalyzers([new HandlerDeterminismAnalyzer(), new MachineShapeAnalyzer()]).GetAnalyzerDiagnosticsAsync();
        Assert.All(all, found => Assert.True(found.Location.IsInSource, found.ToString()));
        return all.Where(found => found.Severity >= DiagnosticSeverity.Warning).ToLookup(found => found.Location.SourceTree?.ToString());
    }

    private static string RunPlain(string name, bool skipsSteps)
    {
        Type type = Built.Value.GetType(name)!;
        object? machine = Activator.CreateInstance(type);
        return string.Join(' ', Enumerable.Range(0, Steps).Select(step =>
        {
            _ = skipsSteps ? null : type.GetMethod("Step")!.Invoke(machine, [step]);
            return type.GetMethod("Show")!.Invoke(machine, null);
        }));
    }

    private static Outcome Run(string name, History history, int level, bool exports = true)
    {
        var replica = new LoneReplica(MachineProbe.Of(Built.Value, name));
        replica.AppliedRing.Tables.RaiseLevel(level);
        var show = new Call(1, 0, name, WireNames.TagOf("Show"), IsQuery: true, default, default, 0, 0, 0, "key", default);
        (List<string> shown, List<string> states, List<string> errors) = ([], [], []);
        for (int step = 0; step < Steps; step++)
        {
            if (Apply(replica, history, step) is { Status: not CallStatus.Done } failed)
            {
                errors.Add(failed.LocalMessage ?? "");
            }

            StoredResult answer = replica.AppliedRing.Query(show);
            shown.Add(answer.Status == CallStatus.Done ? Encoding.UTF8.GetString(answer.Value.Span[sizeof(int)..]) : "failed");
            states.Add(exports ? replica.State() : "");
        }

        return new(string.Join(' ', shown), string.Join(' ', states), errors);
    }

    private static StoredResult Apply(LoneReplica replica, History history, int step)
    {
        byte[] arguments = BitConverter.GetBytes(step);
        if (history == History.Restored && replica.State().Length > 0)
        {
            replica.Restore();
        }
        else if (history == History.AfterRejections)
        {
            Assert.False(replica.Apply("Refuse", arguments).KeepsChanges);
        }
        else if (history == History.InTransactions)
        {
            var id = new TransactionId(9, step + 1, step + 1);
            TransactionStep command = new(WireNames.TagOf("Step"), "key", arguments);
            StoredResult vote = Send(replica, new PreparePart(id, id, new(1, 2, 1), new("ring", "M", "other"), [command]).Encode().ToArray());
            Send(replica, new FinishPart(id, id, IsCommitted: vote.KeepsChanges).Encode().ToArray());
            return vote;
        }

        return replica.Apply("Step", arguments);
    }

    private static StoredResult Send(LoneReplica replica, byte[] part)
    {
        long slot = replica.AppliedRing.Applied.Value + 1;
        var entry = new LogEntry(LogEntryKind.Command, 0, new CommandId(1, 1, (ulong)slot), 0, default, TransactionPart.Tag, "key", part);
        return replica.Apply(new BatchHeader(1, slot, 42, long.MaxValue, 1 << 20), entry)[0].Result!;
    }

    private sealed record Outcome(string Shown, string States, List<string> Errors);
}
