namespace Dike;

/// <summary>A pass over a backup.</summary>
public enum BackupStage
{
    /// <summary>Copying from the cluster.</summary>
    Writing = 0,

    /// <summary>Checking the checksums.</summary>
    Verifying = 1,

    /// <summary>Copying into the cluster.</summary>
    Restoring = 2,
}
