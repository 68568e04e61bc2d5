using System.Reflection;
using System.Text.Json;
using Dike.Cli;
using Dike.Sql.Tool;

namespace Dike.Sql.Tests;

/// <summary>What a run of the tool has written.</summary>
internal sealed record ToolRun(int Code, string Output, string Error)
{
    /// <summary>The output of a run that must have succeeded.</summary>
    public string Done => Code == ExitCode.Done ? Output : throw new InvalidOperationException($"Exit code {Code}: {Error}{Output}");

    public string[] Lines => Done.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public JsonElement[] Rows => Array.ConvertAll(Lines, line => JsonElement.Parse(line, new() { MaxDepth = 200 }));

    public void Fails(string message, int code = ExitCode.Failed)
    {
        Assert.Contains(message, Error, StringComparison.Ordinal);
        Assert.Equal(code, Code);
    }
}

/// <summary>The verbs around <c>sql</c>, in this process.</summary>
internal static class TestTool
{
    public static string Root => typeof(TestTool).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == "Root").Value!;

    public static Task<ToolRun> RunAsync(params string[] arguments) => RunAsync(TextReader.Null, isAttended: false, arguments);

    public static async Task<ToolRun> RunAsync(TextReader input, bool isAttended, params string[] arguments)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var terminal = new Terminal(output, error, isOutputSeen: false, isErrorSeen: false) { Answers = isAttended ? input : null };
        ICliVerb[] verbs = arguments[0] == "sql" ? [new SqlVerb(terminal, new Prompt(terminal, input))] : Verbs.For(terminal, arguments);
        int code = await new CommandLine(terminal, verbs).RunAsync(arguments, TestContext.Current.CancellationToken);
        return new ToolRun(code, output.ToString(), error.ToString());
    }
}
