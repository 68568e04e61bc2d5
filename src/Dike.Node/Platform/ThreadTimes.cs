using System.ComponentModel;
using System.Diagnostics;

namespace Dike.Node;

/// <summary>The processor time that each thread of this process had used at one moment.</summary>
internal sealed class ThreadTimes
{
    private readonly Dictionary<int, TimeSpan> _used = [];
    private readonly TimeSpan _collections = GC.GetTotalPauseDuration();

    public ThreadTimes()
    {
        using var process = Process.GetCurrentProcess();
        foreach (ProcessThread thread in process.Threads)
        {
            try
            {
                _used[thread.Id] = thread.UserProcessorTime;
            }
            catch (Exception error) when (error is InvalidOperationException or Win32Exception)
            {
                // The thread has ended.
            }
        }
    }

    /// <summary>
    /// What the busiest thread has used since, without garbage collections. .NET does not tell which one runs a handler, but a fair scheduler has
    /// given a handler that wanted to run at least as much. On a starved machine this grows slowly.
    /// </summary>
    public TimeSpan MostSince(ThreadTimes earlier) =>
        _used.Select(thread => thread.Value - earlier._used.GetValueOrDefault(thread.Key, thread.Value)).DefaultIfEmpty().Max()
        - (_collections - earlier._collections);
}
