namespace Dike;

/// <summary>Exceptions that tell of this process, its memory, stack or files, and not of the code that ran. Nobody may turn one into another: a node goes by their types.</summary>
internal static class ProcessFailure
{
    public static bool Is(Exception exception) => exception
        is OutOfMemoryException
        or InsufficientExecutionStackException
        or AccessViolationException
        or ThreadInterruptedException
        or TypeInitializationException
        or TypeLoadException
        or MissingMemberException
        or BadImageFormatException
        or InvalidProgramException
        or FileLoadException;
}
