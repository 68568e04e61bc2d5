namespace Dike;

/// <summary>What a node needs to export a state collection in pieces. It calls these only between commands.</summary>
internal interface IStateCollection
{
    /// <summary>Its name in the machine.</summary>
    string Member { get; }

    int Count { get; }

    /// <summary>The work of an export, as <see cref="CollectionImage"/> counts it. It stops counting above <paramref name="most"/>.</summary>
    long Weigh(long most);

    CollectionImage Capture();
}
