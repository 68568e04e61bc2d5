namespace Dike.Node;

/// <summary>Threads for the user's replicated code. A procedure that recurses at each call must meet its limit before the end of the stack.</summary>
internal static class DeepStack
{
    /// <summary>About 2,600 bytes for each of a procedure's 100,000 calls. Only the pages that were used take memory.</summary>
    private static int Bytes => Environment.Is64BitProcess ? 256 << 20 : 32 << 20;

    public static void Start(string name, ThreadStart work) => new Thread(work, Bytes) { Name = name, IsBackground = true }.Start();

    public static Task RunAsync(string name, Action work)
    {
        var task = new Task(work, TaskCreationOptions.RunContinuationsAsynchronously);
        Start(name, () => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }
}
