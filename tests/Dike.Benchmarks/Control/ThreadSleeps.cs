using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Dike.Benchmarks.Control;

/// <summary>
/// How often the threads of this process have gone to sleep, as Linux counts it (voluntary context switches). Each time somebody else has to wake the thread up, so it is the number of hand-offs between
/// threads, and of waits for the disk and the network.
/// </summary>
internal static partial class ThreadSleeps
{
    // RUSAGE_SELF, the length of struct rusage in words, and the place of ru_nvcsw in it: see getrusage(2).
    private const int ThisProcess = 0;
    private const int Words = 18;
    private const int VoluntarySwitches = 16;

    /// <summary>The sum over all threads, also those that have ended, so it never falls; 0 on other systems.</summary>
    public static long Count()
    {
        if (!OperatingSystem.IsLinux())
        {
            return 0;
        }

        Span<nint> usage = stackalloc nint[Words];
        return GetUsage(ThisProcess, usage) == 0 ? usage[VoluntarySwitches] : throw new Win32Exception();
    }

    [LibraryImport("libc", EntryPoint = "getrusage", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetUsage(int who, Span<nint> usage);
}
