namespace Dike.Workflows;

/// <summary>What a wait for an update has beyond a wait for a signal.</summary>
internal interface IUpdateWait
{
    /// <summary>Runs the validator. If that refuses the update, the replay notes it, and the wait goes on.</summary>
    bool Refuses(StoredEvent update);

    /// <summary>Makes what the method gets from the stored value.</summary>
    object Wrap(StoredEvent update, object value);
}
