using System.Text;
using Dike.Node.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;

namespace Dike.Node;

/// <summary>This node's current values of one <see cref="StateMachineOptions.Settings"/>. Any thread may read them.</summary>
internal sealed class MachineSettings(string node, string machine, IConfigurationSection section, ILogger logger)
{
    private readonly Lock _lock = new();
    private IChangeToken? _reload;
    private string? _text;

    /// <summary>In the form of <see cref="HandlerSettings"/>; null if the section is empty.</summary>
    public string? Current
    {
        get
        {
            lock (_lock)
            {
                if (_reload?.HasChanged != false)
                {
                    Reload();
                }

                return _text;
            }
        }
    }

    /// <summary>The current settings of each machine, by its wire name.</summary>
    public static Func<string, string?> AllOf(string node, StateMachineCollection machines, ILogger logger)
    {
        Dictionary<string, MachineSettings> all = machines.Options.Where(one => one.Value.Settings is not null).ToDictionary(
            one => one.Key, one => new MachineSettings(node, one.Key, one.Value.Settings!, logger), StringComparer.OrdinalIgnoreCase);
        foreach (MachineSettings settings in all.Values)
        {
            settings.Reload();
        }

        return machine => all.Count == 0 ? null : all.GetValueOrDefault(machine)?.Current;
    }

    /// <returns>Why the section cannot be used, as the rest of a sentence about it, or null.</returns>
    public static string? TryRead(IConfigurationSection section, out string? text)
    {
        text = null;
        if (!string.IsNullOrEmpty(section.Value))
        {
            return $"is the single value {section.Path}: give a section, and put the value into it under a name";
        }

        try
        {
            text = section.AsEnumerable(makePathsRelative: true).Where(one => one.Value is not null)
                .OrderByDescending(one => one.Key, StringComparer.Ordinal)
                .Aggregate(text, (all, one) => HandlerSettings.Prepend(all, one.Key, one.Value!));
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException)
        {
            return $"cannot be read: {error.Message}";
        }

        int bytes = Encoding.UTF8.GetByteCount(text ?? "");
        return bytes <= HandlerSettings.MostBytes
            ? null
            : $"takes {bytes} bytes, and at most {HandlerSettings.MostBytes} are allowed: give a smaller section, and keep tables in a machine";
    }

    private void Reload()
    {
        // First, so that a reload during the read is not missed.
        _reload = section.GetReloadToken();
        if (TryRead(section, out string? text) is { } fault)
        {
            HandlerEvents.SettingsKept(logger, node, machine, $"the section {fault}");
        }
        else
        {
            _text = text;
        }
    }
}
