namespace Dike.Testing.Checkers;

/// <summary>
/// Under which machine version the slots of a group are applied, told from its decided log alone and without any of the code that applies it: the log makes a version active, raises it,
/// and never lowers it; before it has made one active, the batch names it. Fed in the order of the slots.
/// </summary>
internal sealed class VersionModel
{
    private int _active;

    /// <summary>The version of a slot whose batch names <paramref name="named"/>.</summary>
    public int Of(int named) => _active == 0 ? named : _active;

    /// <summary>An entry raises the version, if it is about the active one.</summary>
    /// <returns>Whether it replaced another version.</returns>
    public bool Raise(int before, int version)
    {
        if (before != _active || version <= _active)
        {
            return false;
        }

        _active = version;
        return before > 0;
    }
}
