using System.Globalization;
using System.Text;

namespace Dike.Json;

/// <summary>
/// The place of the current value, such as <c>order.lines[2].price</c>. It becomes a string only for an error: one string per value would copy
/// a long dictionary key once for each item below it.
/// </summary>
internal sealed class ValuePath(string root)
{
    private const int MaxNameLength = 100;

    private readonly List<(string? Member, string? Key, int Index)> _steps = [];

    public bool IsEmpty => root.Length == 0 && _steps.Count == 0;

    /// <summary>Cuts a caller's text to a length that an error can repeat.</summary>
    public static string Shorten(string name)
    {
        if (name.Length <= MaxNameLength)
        {
            return name;
        }

        int length = char.IsHighSurrogate(name[MaxNameLength - 1]) ? MaxNameLength - 1 : MaxNameLength;
        return name[..length] + "...";
    }

    public void EnterMember(string name) => _steps.Add((name, null, 0));

    public void EnterKey(string key) => _steps.Add((null, key, 0));

    public void EnterItem(int index) => _steps.Add((null, null, index));

    /// <summary>An exception skips this call, so its handler still finds the place of the fault.</summary>
    public void Leave() => _steps.RemoveAt(_steps.Count - 1);

    public override string ToString()
    {
        var text = new StringBuilder(root);
        foreach ((string? member, string? key, int index) in _steps)
        {
            if (member is not null)
            {
                text.Append(text.Length > 0 ? "." : "").Append(Shorten(member));
            }
            else
            {
                text.Append('[').Append(key is null ? index.ToString(CultureInfo.InvariantCulture) : Shorten(key)).Append(']');
            }
        }

        return text.ToString();
    }
}
