using System.Diagnostics;
using Dike.Testing.Tests.Cli;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class LargeRowCommandTests(KioskNode node) : IClassFixture<KioskNode>
{
    [Theory]
    [InlineData("key,name\nann,", "x", 20 << 20, "", "Line 2: the row has more than 4,194,304 characters")]
    [InlineData("{\"key\":\"ann\",\"name\":\"", "x", 55 << 20, "\"}", "Line 1: the row has more than 4,194,304 characters")]
    [InlineData("key,name\nann,\"", "x,y\n", 15 << 20, "", "Line 2: .* not closed")]
    [InlineData("key,name\nann", ",", 4_000_000, "", "Line 2: .* 20,000 columns")]
    [InlineData("{\"key\":\"ann\",\"name\":\"\",\"tags\":[", "\"\",", 1_300_000, "\"\"]}", "Line 1: .* 393,216 values")]
    [InlineData("key;name;tags\nann;x;{", "a,", 393_000, "a}", "Applied: 1")]
    [InlineData("key,name\nann,\"", "é\"\"", 1_390_000, "\"", "Applied: 1")]
    [InlineData("{\"key\":\"ann\",\"name\":\"", "é", 4_190_000, "\"}", "Applied: 1")]
    public async Task LargeRow_InASmallHeap_IsImportedOrRefused(string start, string part, int count, string end, string pattern)
    {
        Tier.FullOnly();
        CancellationToken token = TestContext.Current.CancellationToken;
        using var files = new RecordedCommandLine();
        await node.RestartAsync(machines => machines.Add<Kiosk>().Add<Patron>(machine => machine.Partitions = 1));
        await File.WriteAllTextAsync(files.PathOf("in"), start + string.Concat(Enumerable.Repeat(part, count)) + end, token);
        string[] line = [typeof(Dike.Cli.Terminal).Assembly.Location, "import", "Patron", "Register", files.PathOf("in"), "--new-journal"];
        var tool = new ProcessStartInfo("dotnet", [.. line, .. node.As("shop")]) { RedirectStandardOutput = true, RedirectStandardError = true };
        tool.Environment["DOTNET_GCHeapHardLimit"] = $"{192 << 20:x}";
        tool.Environment.Remove("DOTNET_GCgen0size");

        using Process process = Process.Start(tool)!;
        string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(token), process.StandardError.ReadToEndAsync(token));

        Assert.Matches(pattern, string.Concat(output));
    }
}
