using System.CommandLine;
using Dike.Json;

namespace Dike.Cli.Commands;

/// <summary>The options by which an operator turns off checks of a method's arguments.</summary>
internal sealed class CheckOptions
{
    private readonly Option<bool> _noValidation = new("--no-validation") { Description = "Sends values that break validation attributes." };
    private readonly Option<string[]> _unchecked = new("--unchecked")
    {
        HelpName = "NAME",
        Description = "Sends values without running the code of this type or attribute. Repeatable.",
    };

    public void AddTo(Command command)
    {
        command.Add(_noValidation);
        command.Add(_unchecked);
    }

    public WaivedChecks Of(ParseResult parsed) => new(parsed.GetValue(_noValidation), parsed.GetValue(_unchecked) ?? []);
}
