namespace Dike.Storage.Files;

/// <summary>
/// Retries a file operation while another program, such as a backup or a virus scanner, has the file open.
/// Windows refuses to replace, delete or write such a file.
/// </summary>
/// <param name="isEnabled">False where readers do not block writers.</param>
/// <param name="wait">Blocks between two attempts.</param>
internal sealed class SharingRetry(bool isEnabled, Action<TimeSpan> wait)
{
    public const int SharingViolation = unchecked((int)0x80070020);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    public static SharingRetry Default { get; } = new(OperatingSystem.IsWindows(), Thread.Sleep);

    public void Run(string path, Action operation) => Run(path, () =>
    {
        operation();
        return true;
    });

    public T Run<T>(string path, Func<T> operation)
    {
        for (TimeSpan waited = TimeSpan.Zero; ; waited += Pause)
        {
            try
            {
                return operation();
            }
            catch (Exception error) when (isEnabled && error is UnauthorizedAccessException or IOException { HResult: SharingViolation })
            {
                // Replacing an open file fails as "access denied", so a missing permission looks the same.
                if (waited >= Limit)
                {
                    throw new IOException(
                        $"Cannot access '{path}' after {Limit.TotalSeconds} s: {error.Message} "
                        + "Close the program that has it open, such as a backup or a virus scanner, or give this user the right to change it.",
                        error);
                }

                wait(Pause);
            }
        }
    }
}
