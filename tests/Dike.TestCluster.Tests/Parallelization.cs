using Xunit.v3;

// A test cluster waits in real time while an effect runs or a call hangs: one test per core would leave the cores idle.
[assembly: Parallelization(MaxThreads = 4)]
