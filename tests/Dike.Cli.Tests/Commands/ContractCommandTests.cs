using System.Text.Json;
using Dike.Node.Directory;

namespace Dike.Cli.Tests.Commands;

public sealed class ContractCommandTests : IDisposable
{
    private const string Shipped = "M machine | key | 1 | 1\r\nM state sum | 1 | Int64\r\n";
    private static readonly string Assembly = typeof(DirectoryMachine).Assembly.Location;
    private readonly RecordedCommandLine _cli = new();

    public void Dispose() => _cli.Dispose();

    [Fact]
    public async Task Show_Assembly_PrintsAFileThatDoesNotDifferFromIt()
    {
        Assert.Equal(0, await _cli.RunAsync("contract", "show", Assembly));
        Assert.StartsWith("dike.dataprotection machine", _cli.Output, StringComparison.Ordinal);
        Assert.Contains(IDirectoryMachine.Contract + "dike.unique machine", _cli.Output, StringComparison.Ordinal);

        Assert.Equal(0, await _cli.RunAsync("contract", "diff", Write("shown.txt", _cli.Output), Assembly));
        Assert.EndsWith("\nNo changes.\n", _cli.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("M state note | 2 | String = initial", 0, "addition: M: state member note is appended")]
    [InlineData("M state sum | 1 | Int32", 1, "incompatible: M: state member sum changes from Int64 to Int32")]
    [InlineData("*RETIRED* M machine | key | 1 | 1", 1, "incompatible: M: the machine is removed or renamed")]
    public async Task Diff_Directory_JudgesWhatIsUnshipped(string unshipped, int exitCode, string line)
    {
        Write("DikeContracts.Shipped.txt", Shipped);
        Write("DikeContracts.Unshipped.txt", unshipped);

        Assert.Equal(exitCode, await _cli.RunAsync("contract", "diff", _cli.Directory));
        Assert.Equal(line + "\n", _cli.Output);
    }

    /// <summary>Between two builds nobody can tell it from a reuse, and nodes must not refuse each other for it.</summary>
    [Fact]
    public async Task Diff_NameOfAnEnumIsAnother_IsCompatible()
    {
        const string Old = "M machine | key | 1 | 1\nM state kind | 1 | {Kind}\nM type {Kind} | enum Int32\nM member {Kind}.Cash | 0 | value\n";

        Assert.Equal(0, await _cli.RunAsync("contract", "diff", Write("old.txt", Old), Write("new.txt", Old.Replace("Cash", "Coins", StringComparison.Ordinal))));
        Assert.Contains("the names of {Kind} have changed", _cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Diff_Json_IsOneDocument()
    {
        Assert.Equal(0, await _cli.RunAsync("contract", "diff", Write("old.txt", ""), Write("new.txt", Shipped), "--json"));

        using var document = JsonDocument.Parse(_cli.Output);
        Assert.Equal("addition", Assert.Single(document.RootElement.EnumerateArray()).GetProperty("verdict").GetString());
    }

    [Theory]
    [InlineData("missing.txt", null, "cannot be read")]
    [InlineData("", null, "holds no contracts")]
    [InlineData("text.dll", "no assembly", "cannot be read")]
    [InlineData("merged.txt", Shipped + "=======", "merged.txt(3): '=======' is no line")]
    public async Task Show_NoContracts_SaysWhere(string name, string? text, string words)
    {
        Assert.Equal(2, await _cli.RunAsync("contract", "show", text is null ? _cli.PathOf(name) : Write(name, text)));
        Assert.Contains(words, _cli.Error, StringComparison.Ordinal);
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(_cli.PathOf(name), text);
        return _cli.PathOf(name);
    }
}
