using System.CommandLine;
using Dike.Settings;

namespace Dike.Cli.Commands;

/// <summary>The options of every verb that connects to a running cluster.</summary>
internal static class ConnectionOptions
{
    public static Option<string[]> Nodes()
    {
        var option = new Option<string[]>("--node")
        {
            HelpName = "HOST[:PORT],...",
            Description = "A node of the cluster; it knows the others. Name several where some may be down. The default port is 7400.",
            Required = true,
        };
        option.Validators.Add(result =>
        {
            foreach (string item in result.Tokens.SelectMany(token => AddressSetting.InvalidItems(token.Value)))
            {
                result.AddError($"--node is {item}: {AddressSetting.Advice}.");
            }
        });
        return option;
    }

    public static Option<TimeSpan> Timeout(int defaultSeconds) => new("--timeout")
    {
        HelpName = "DURATION",
        Description = "How long each answer may take, as 500ms or 5s. A whole number without a unit means seconds.",
        DefaultValueFactory = _ => TimeSpan.FromSeconds(defaultSeconds),
        CustomParser = result =>
        {
            string text = result.Tokens[0].Value;
            if (!TryParseTimeout(text, out TimeSpan timeout))
            {
                result.AddError($"--timeout {SettingText.Quote(text)}: expected a duration from 1ms to 1h, as 500ms, 5s or 00:00:05.");
            }

            return timeout;
        },
    };

    // With one colon, "00:30" could be seconds or minutes.
    private static bool TryParseTimeout(string text, out TimeSpan timeout) =>
        SettingText.TryParseDuration(OptionNumbers.TryRead(text, out long seconds) ? $"{seconds}s" : text, out timeout)
        && text.AsSpan().Count(':') != 1
        && timeout >= TimeSpan.FromMilliseconds(1)
        && timeout <= TimeSpan.FromHours(1);
}
