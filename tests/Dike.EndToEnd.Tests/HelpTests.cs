using System.CommandLine;
using System.Text.RegularExpressions;
using Dike.Cli;

namespace Dike.EndToEnd.Tests;

public sealed class HelpTests
{
    private static readonly Command[] All =
        [.. Verbs.All(new Terminal(TextWriter.Null, TextWriter.Null, isOutputSeen: false, isErrorSeen: false)).Select(verb => verb.Command)];

    [Fact]
    public async Task Overview_ListsEveryVerbOnOneScreen()
    {
        string help = (await Tool.RunAsync(0, "--help")).ReplaceLineEndings("\n");

        Assert.InRange(help.Split('\n').Length, 1, 24);
        Assert.All(help.Split('\n'), line => Assert.InRange(line.Length, 0, 80));
        Assert.Equal(All.Select(verb => verb.Name).Order(), Regex.Matches(help, "(?m)(?<=  )[a-z-]+(?=  |$)").Select(name => name.Value).Order());
    }

    [Fact]
    public async Task EachVerb_EndsWithItsExitCodes_WhichNoDescriptionRepeats()
    {
        foreach (string path in All.SelectMany(verb => verb.Subcommands.Select(inner => $"{verb.Name} {inner.Name}").Append(verb.Name)))
        {
            string help = await Tool.RunAsync(0, [.. path.Split(' '), "--help"]);

            Assert.Matches($@"(?s)dike {path}.*Exit codes:\s+0  .*1  .*2  Wrong usage", help);
            Assert.Equal(1, Regex.Count(help, "Exit code"));
        }

        Assert.Matches("1  Damage", await Tool.RunAsync(0, "log", "verify", "-h"));
    }
}
