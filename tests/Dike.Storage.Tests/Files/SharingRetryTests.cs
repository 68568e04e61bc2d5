using Dike.Storage.Files;

namespace Dike.Storage.Tests.Files;

public sealed class SharingRetryTests
{
    private static readonly IOException InUse = new("In use.", SharingRetry.SharingViolation);

    [Fact]
    public void Run_ReaderClosesTheFile_Succeeds()
    {
        Queue<Exception> errors = new([InUse, new UnauthorizedAccessException()]);
        int waits = 0;

        int result = new SharingRetry(isEnabled: true, _ => waits++).Run("file", () => errors.TryDequeue(out Exception? error) ? throw error : 7);

        Assert.Equal((7, 2), (result, waits));
    }

    [Fact]
    public void Run_FileStaysOpen_GivesUpAndSaysWhatToDo()
    {
        TimeSpan waited = TimeSpan.Zero;
        SharingRetry retry = new(isEnabled: true, pause => waited += pause);

        IOException error = Assert.Throws<IOException>(() => retry.Run("journal.dike", () => throw InUse));

        Assert.Equal(TimeSpan.FromSeconds(10), waited);
        Assert.StartsWith("Cannot access 'journal.dike' after 10 s: In use. Close the program", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Run_OtherErrorOrOtherSystem_FailsAtOnce(bool isEnabled)
    {
        Exception error = isEnabled ? new FileNotFoundException() : new UnauthorizedAccessException();
        SharingRetry retry = new(isEnabled, _ => Assert.Fail("It waits."));

        Assert.Same(error, Record.Exception(() => retry.Run("file", () => throw error)));
    }
}
