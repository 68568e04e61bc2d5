using Dike.Cli;
using Dike.Cli.Contracts;
using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Dike.Generators.Tests.Identity;

/// <summary>The command <c>Pay</c> calls the library Fees, which calls the library Rates.</summary>
public sealed class LibraryIdentityTests : IDisposable
{
    private const string Machine = """
        [StateMachine]
        public sealed partial class M
        {
            private int _n;
            [Command] public void Clear() => _n = 0;
            [Command] public void Pay() => _n += Fees.Get();
        }
        """;

    private const string Rates = """
        using System;
        using System.Collections.Generic;
        [assembly: System.Reflection.AssemblyInformationalVersion("1.0+abc"), System.Reflection.AssemblyVersion("1.0")]
        public static class Rates
        {
            private static readonly int[] Table = [10, 20, 30, 40];
            public static int Get() => Math.Max(Table[3], 77) + "text"[0] + Kind.First.ToString().Length + new List<short>().Count;
        }
        file enum Kind { First }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-libraries-");

    public void Dispose() => _folder.Delete(recursive: true);

    [SampledTheory(IsSlow = true)]
    [InlineData("77", "78", "command Pay")]
    [InlineData("40", "41", "command Pay")]
    [InlineData("text", "next", "command Pay")]
    [InlineData("Max", "Min", "command Pay")]
    [InlineData("First", "Primary", "command Pay")]
    [InlineData("short", "long", "command Pay")]
    [InlineData("abc", "0123456789", "")]
    [InlineData("1.0", "2.10", "")]
    [InlineData("public", "\n/* why */ public", "")]
    public void An_indirect_library_counts_by_its_code(string before, string after, string changed)
    {
        (byte[] older, byte[][] olderLibraries) = Build(Rates, "a");
        (byte[] newer, byte[][] newerLibraries) = Build(Rates.Replace(before, after, StringComparison.Ordinal), "another-path");
        Assert.Equal(changed, BuiltCode.Changed(BuiltCode.Load(older, olderLibraries), BuiltCode.Load(newer, newerLibraries)));
    }

    [Fact]
    public void A_library_that_is_replaced_after_the_build_changes_the_identity()
    {
        (byte[] project, byte[][] libraries) = Build(Rates, "a");
        byte[] edited = Build(Rates.Replace("77", "78", StringComparison.Ordinal), "b").Libraries[0];
        Assert.Equal("command Pay", BuiltCode.Changed(BuiltCode.Load(project, libraries), BuiltCode.Load(project, edited, libraries[1])));
    }

    /// <summary>NodaTime keeps the rules of time zones in a resource, and most of its releases change nothing else.</summary>
    [Fact]
    public void Other_rules_of_time_zones_change_only_the_code_that_uses_them()
    {
        const string Zoned = """
            [StateMachine]
            public sealed partial class M
            {
                private int _n;
                [Command] public void Clear() => _n = 0;
                [Command] public void Shift(string id) => _n = NodaTime.DateTimeZoneProviders.Tzdb[id].MaxOffset.Seconds;
            }
            """;
        byte[] released = File.ReadAllBytes(typeof(NodaTime.Instant).Assembly.Location);
        byte[] updated = [.. released];
        updated[updated.AsSpan().IndexOf("Europe/Berlin"u8)]++;

        Assert.Equal("command Shift", BuiltCode.Changed(CodeWith(released, "a"), CodeWith(updated, "b")));

        string CodeWith(byte[] package, string folder)
        {
            string path = Path.Combine(_folder.CreateSubdirectory(folder).FullName, "NodaTime.dll");
            File.WriteAllBytes(path, package);
            return BuiltCode.Of(Consumer.Compile(Zoned).AddReferences(MetadataReference.CreateFromFile(path)));
        }
    }

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_forecast_names_the_code_of_a_workflow_whose_library_has_changed(bool isRebuilt)
    {
        const string Workflow = """
            using Dike.Workflows;
            [StateMachine] public partial class M { [Workflow] static async WorkflowTask<int> Go(WorkflowContext flow) => Fees.Get(); }
            """;
        (byte[] older, byte[][] libraries) = Build(Rates, "a", Workflow);
        byte[] newer = Build(Rates.Replace("77", "78", StringComparison.Ordinal), "b", Workflow).Project;
        (string was, string now) = (Path.Combine(_folder.FullName, "a", "App.dll"), Path.Combine(_folder.FullName, "b", "App.dll"));
        File.WriteAllBytes(was, older);
        File.WriteAllBytes(now, isRebuilt ? newer : older);
        string pin = BuiltCode.Load(older, libraries).Split("workflow Go ")[1][..8];

        using var output = new StringWriter();
        var job = new ContractJob(new Terminal(output, TextWriter.Null, isOutputSeen: false, isErrorSeen: false), isJson: false);
        Assert.Equal(isRebuilt ? 1 : 0, job.Diff(was, now, judgesDeploy: true));
        Assert.Matches(
            isRebuilt ? $"Go has changed in: the code that it calls in Rates.*Continues = \"{pin}\"" : "its recorded steps do not match Go",
            output.ToString());
    }

    private (byte[] Project, byte[][] Libraries) Build(string source, string folder, string machine = Machine)
    {
        string path = _folder.CreateSubdirectory(folder).FullName;
        PortableExecutableReference rates = Library(path, "Rates", source);
        PortableExecutableReference fees = Library(path, "Fees", "public static class Fees { public static int Get() => Rates.Get(); }", rates);
        byte[] project = BuiltCode.Emit(BuiltCode.Generate(Consumer.Compile(machine).AddReferences(fees, rates)));
        return (project, [File.ReadAllBytes(rates.FilePath!), File.ReadAllBytes(fees.FilePath!)]);
    }

    private static PortableExecutableReference Library(string folder, string name, string source, params MetadataReference[] references)
    {
        string path = Path.Combine(folder, name);
        SyntaxTree file = CSharpSyntaxTree.ParseText(source, Consumer.ParseOptions, path + ".cs", System.Text.Encoding.UTF8);
        var options = new EmitOptions(debugInformationFormat: DebugInformationFormat.Embedded, pdbFilePath: path + ".pdb");
        CSharpCompilation library = Consumer.Compile().RemoveAllSyntaxTrees().WithAssemblyName(name).AddSyntaxTrees(file).AddReferences(references);
        File.WriteAllBytes(path + ".dll", BuiltCode.Emit(library, options));
        return MetadataReference.CreateFromFile(path + ".dll");
    }
}
