using System.Globalization;
using Dike.Security;
using Microsoft.Extensions.Configuration;

namespace Dike.Settings;

/// <summary>Reads configuration without reflection, for nodes and clients. It refuses an unknown or unreadable setting by its path.</summary>
internal abstract class SectionReader
{
    private static readonly string[] SecretMarks =
        ["Dike:Access", ":Tls:Certificate", "Secret\"", "Secret=", "Token\"", "Token=", "Password"];

    private delegate bool Parser<T>(string text, out T value);

    /// <summary>Takes the rest of a sentence that starts with the setting's path.</summary>
    protected abstract void Refuse(IConfigurationSection setting, string reason);

    protected virtual void NoteValue(IConfigurationSection setting, string text, object value)
    {
    }

    /// <summary>The settings of the section <c>Tls</c> that nodes and clients share.</summary>
    protected Dictionary<string, Action<IConfigurationSection>> TlsSettings(DikeTlsOptions tls) => new()
    {
        ["TrustedCa"] = Text(value => tls.TrustedCa = value),
        ["Certificate"] = certificate => ReadSettings(certificate, new()
        {
            ["Path"] = Text(value => tls.Certificate.Path = value),
            ["KeyPath"] = Text(value => tls.Certificate.KeyPath = value),
            ["Password"] = Text(value => tls.Certificate.Password = value),
        }),
        ["UseAlternativeNames"] = Switch(value => tls.UseAlternativeNames = value),
        ["NodeName"] = Text(value => tls.NodeName = value),
        ["Roles"] = roles => ReadSettings(roles, new()
        {
            ["Node"] = names => ReadList(names, tls.Roles.Node),
            ["Admin"] = names => ReadList(names, tls.Roles.Admin),
            ["Client"] = names => ReadList(names, tls.Roles.Client),
            ["Reader"] = names => ReadList(names, tls.Roles.Reader),
        }),
    };

    protected void ReadList(IConfigurationSection section, IList<string> items)
    {
        items.Clear();
        foreach (IConfigurationSection child in section.GetChildren())
        {
            Text(items.Add)(child);
        }

        // An empty JSON array arrives as an empty value.
        if (string.IsNullOrEmpty(section.Value))
        {
            return;
        }

        if (items.Count == 0)
        {
            items.Add(section.Value);
        }
        else if (!items.SelectMany(SettingText.SplitList).ToHashSet().SetEquals(SettingText.SplitList(section.Value)))
        {
            // The two come from different sources, and a section does not tell which source overrides the other.
            string list = SettingText.Quote(string.Join(", ", items));
            Refuse(section, $"is {SettingText.Quote(section.Value)} and also the list {list}: remove one, or use the same form in all sources");
        }
    }

    /// <summary>A cluster's secret, or a list of them in one value or in an array. Unlike <see cref="ReadList"/>, it quotes nothing.</summary>
    protected Action<IConfigurationSection> Secret(Action<string> set) => setting =>
    {
        string?[] items = [.. setting.GetChildren().Select(child => child.Value)];
        string list = items.Length == 0 ? setting.Value ?? "" : string.Join(',', items);
        if (items.Length > 0 && !string.IsNullOrEmpty(setting.Value))
        {
            Refuse(setting, "is one value and also an array: remove one, or use the same form in all sources");
        }
        else if (SecretFormat.Refuse(list) is var (fault, fix))
        {
            Refuse(setting, $"is {fault}: {fix}");
        }
        else
        {
            set(list);
        }
    };

    protected void ReadSettings(IConfigurationSection section, Dictionary<string, Action<IConfigurationSection>> settings)
    {
        RefuseValue(section, settings.Keys.First());
        ReadChildren(section, settings);
    }

    protected void ReadChildren(IConfigurationSection section, Dictionary<string, Action<IConfigurationSection>> settings)
    {
        foreach (IConfigurationSection child in section.GetChildren())
        {
            if (settings.Keys.FirstOrDefault(name => name.Equals(child.Key, StringComparison.OrdinalIgnoreCase)) is { } known)
            {
                settings[known](child);
            }
            else
            {
                string names = string.Join(", ", settings.Keys);
                Refuse(child, $"is no setting of this release. Settings of {section.Path}: {names}. Correct the name or remove it");
            }
        }
    }

    protected Action<IConfigurationSection> Text(Action<string> set) => Value(set, "a string", (text, out value) =>
    {
        value = text;
        return true;
    });

    protected Action<IConfigurationSection> Number(Action<int> set) => Value(set, "a whole number without separators", (text, out value) =>
        int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out value));

    protected Action<IConfigurationSection> Size(Action<int> set) => Value(set, "a size up to 1 GiB, as 65536, 16MB or 1.5 MiB", (text, out value) =>
    {
        bool isValid = SettingText.TryParseSize(text, out long bytes) && bytes <= int.MaxValue;
        value = isValid ? (int)bytes : 0;
        return isValid;
    });

    protected Action<IConfigurationSection> LargeSize(Action<long> set) => Value(set, "a size, as 65536, 16MB or 4 GiB", SettingText.TryParseSize);

    protected Action<IConfigurationSection> Switch(Action<bool> set) => Value(set, "true or false", bool.TryParse);

    protected Action<IConfigurationSection> Time(Action<TimeSpan> set) => setting =>
    {
        if (SettingText.DurationWarning(setting.Value ?? "") is { } reason)
        {
            Refuse(setting, reason);
            return;
        }

        const string Expected = "a duration with one unit (ms, s, min, h, d), as 500ms or 1.5s, or hours:minutes:seconds";
        Value(set, Expected, SettingText.TryParseDuration)(setting);
    };

    // Enum.TryParse combines a list as flags: "Synced,Memory" would be Memory.
    protected Action<IConfigurationSection> Choice<T>(Action<T> set)
        where T : struct, Enum =>
        Value(set, $"one of {string.Join(", ", Enum.GetNames<T>())}", (text, out value) =>
            Enum.TryParse(text, ignoreCase: true, out value) && Enum.IsDefined(value) && !text.Contains(',', StringComparison.Ordinal));

    private Action<IConfigurationSection> Value<T>(Action<T> set, string expected, Parser<T> parse)
        where T : notnull => setting =>
    {
        string[] children = [.. setting.GetChildren().Select(child => child.Path)];
        if (children.Length > 0)
        {
            Refuse(setting, $"takes one value, but has settings below it ({string.Join(", ", children)}): remove them and give {expected}");
        }
        else if (setting.Value is not { } text)
        {
            Refuse(setting, $"has no value: give {expected}");
        }
        else if (parse(text, out T value))
        {
            NoteValue(setting, text, value);
            set(value);
        }
        else
        {
            Refuse(setting, $"is {Shown(setting)}: give {expected}");
        }
    };

    // A secret may have been put one level too high, or inside JSON that was given as one value.
    private static string Shown(IConfigurationSection setting) =>
        SecretMarks.Any(mark => $"{setting.Path} {setting.Value}".Contains(mark, StringComparison.OrdinalIgnoreCase))
        || SecretFormat.Resembles(setting.Value)
            ? "set to a value that may be secret"
            : SettingText.Quote(setting.Value);

    protected void RefuseValue(IConfigurationSection section, string example)
    {
        if (!string.IsNullOrWhiteSpace(section.Value))
        {
            Refuse(section, $"is {Shown(section)}, but a section takes no value: name a setting, as {section.Path}:{example}");
        }
    }
}
