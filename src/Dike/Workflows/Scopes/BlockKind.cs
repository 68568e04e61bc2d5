namespace Dike.Workflows;

/// <summary>Where in a method a task was made, which decides what a cancel may do to it. A later member protects more.</summary>
internal enum BlockKind
{
    /// <summary>Ordinary work, which a cancel stops.</summary>
    Forward,

    /// <summary>A <c>catch</c> block. Its calls run, and a cancel ends only its waits, because it may be waiting to try again.</summary>
    Catch,

    /// <summary>A <c>finally</c> block, or any code after the cancel's exception. It runs to its end.</summary>
    Compensation,
}
