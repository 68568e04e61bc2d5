namespace Dike;

/// <summary>Exceptions that tell of this process, its memory, stack or files, and not of the code that ran. Nobody may turn one into another: a node goes by their types.</summary>
internal static class ProcessFailure
{
    public static bool Is(Exception exception) => !IsImpossibleArray(exception) && exception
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

    /// <summary>
    /// No 64-bit process can have such an array, whatever its heap, so this is the code's own failure. Only the runtime's text tells it from a
    /// lack of memory. With any other text, the replica halts, which is safe.
    /// </summary>
    private static bool IsImpossibleArray(Exception exception) =>
        Environment.Is64BitProcess && exception is OutOfMemoryException { Message: "Array dimensions exceeded supported range." };
}
