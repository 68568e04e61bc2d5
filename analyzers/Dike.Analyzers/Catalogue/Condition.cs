namespace Dike.Analyzers.Catalogue;

/// <summary>When a row of the catalogue holds. Most members are right with some arguments, and must not be reported with those.</summary>
internal enum Condition
{
    Always,

    /// <summary>No culture or comparison is given, and no single character is looked for.</summary>
    NoCulture,

    /// <summary>A <c>ToString</c> without a culture, in a format that depends on one.</summary>
    OwnFormat,

    /// <summary>One of the values that it formats depends on the culture.</summary>
    Formats,

    /// <summary>It sorts texts, or what contains them, without a comparer.</summary>
    Compares,

    /// <summary>The hash code of its type argument differs between processes.</summary>
    Hashes,

    /// <summary>The time is not evidently UTC.</summary>
    NotUtc,

    /// <summary>No style keeps the host's zone out.</summary>
    NoStyle,

    /// <summary>What it makes of a text is or holds a time, which is local unless the text has just the right kind of offset.</summary>
    ReadsTimes,

    /// <summary>It gives a capacity that a restore changes, and that value is used.</summary>
    Used,

    /// <summary>Its items are not sorted or counted at once.</summary>
    Unsorted,

    /// <summary>Items that compare as equal can be told apart.</summary>
    Distinguishable,

    /// <summary>The exception is not one of the project's own, whose text it has written itself.</summary>
    ForeignException,

    /// <summary><c>CultureInvariant</c> is not given with it.</summary>
    NotInvariant,

    /// <summary>A finite timeout is given.</summary>
    Timeout,

    /// <summary>The result may have to be rounded.</summary>
    Inexact,

    /// <summary><c>CompressionMode.Decompress</c> is not given.</summary>
    Compresses,

    /// <summary><c>RSASignaturePadding.Pss</c> is given.</summary>
    Salted,

    /// <summary>The body gives no entry of an archive a time of its own.</summary>
    Unstamped,

    /// <summary>Not when members of the type are used, but when it is caught, is an attribute, or stands behind a keyword. This and all below are of such types.</summary>
    Language,

    /// <summary>The order comes through, and the collection is state: the order follows additions and removals.</summary>
    ByHistory,

    /// <summary>The order comes through, and the hash codes of the keys differ between processes, or collide in state.</summary>
    ByHashCode,

    /// <summary>The order comes through.</summary>
    ByProcess,

    /// <summary>An item is taken from state in which several may have the same priority.</summary>
    Ties,
}
