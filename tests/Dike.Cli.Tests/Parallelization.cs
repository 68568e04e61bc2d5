using Xunit.v3;

// The tool mostly waits for real nodes: one test per core would leave the cores idle.
[assembly: Parallelization(MaxThreads = 4)]
