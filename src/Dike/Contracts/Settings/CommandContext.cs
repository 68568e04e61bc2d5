namespace Dike;

// The settings that the leader has logged with the command.
public sealed partial class CommandContext
{
    private string? _settings;

    /// <summary>In the form of <see cref="HandlerSettings"/>; null if there are none.</summary>
    internal string? Settings { init => _settings = value; }

    /// <summary>
    /// Reads one of the machine's settings, which the host names in <c>StateMachineOptions.Settings</c>. The leader logs its values with the
    /// command, so every replica and every replay gets the same.
    /// </summary>
    /// <typeparam name="T">A string, bool, number, enum, Guid, DateTimeOffset, DateOnly, TimeOnly or TimeSpan, or an array of those.</typeparam>
    /// <param name="name">Its path in that section, such as <c>Shipping:Price</c>, in any case.</param>
    /// <returns>The value, parsed in the invariant culture.</returns>
    /// <exception cref="InvalidOperationException">The setting is missing, or is no value of that type.</exception>
    /// <exception cref="NotSupportedException"><typeparamref name="T"/> is another type.</exception>
    public T GetSetting<T>(string name) => HandlerSettings.Get<T>(LoggedSettings(), name, Level);

    /// <summary>Reads a setting that may be missing, as <see cref="GetSetting{T}(string)"/> does.</summary>
    /// <typeparam name="T">A string, bool, number, enum, Guid, DateTimeOffset, DateOnly, TimeOnly or TimeSpan, or an array of those.</typeparam>
    /// <param name="name">Its path in the section.</param>
    /// <param name="defaultValue">The result if the setting is missing.</param>
    /// <returns>The value.</returns>
    /// <exception cref="InvalidOperationException">The setting is no value of that type.</exception>
    public T GetSetting<T>(string name, T defaultValue) => HandlerSettings.Get(LoggedSettings(), name, Level, defaultValue);

    /// <summary>Gives a context from <see cref="ForTest"/> a setting.</summary>
    /// <param name="name">Its path.</param>
    /// <param name="value">Its value, as the configuration has it.</param>
    /// <returns>This context.</returns>
    /// <exception cref="InvalidOperationException">The context is that of a running command.</exception>
    public CommandContext WithSetting(string name, string value)
    {
        RequireTest(nameof(WithSetting));
        _settings = HandlerSettings.Prepend(_settings, name, value);
        return this;
    }

    /// <summary>A batch without a secret is from before feature level 7, and cannot have settings. A default must not stand in for them.</summary>
    private string? LoggedSettings()
    {
        if (_desk is not null && Secret is null)
        {
            _neededLevel = int.MaxValue;
            throw new OutboxNotActiveException();
        }

        return _settings;
    }
}
