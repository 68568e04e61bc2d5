using Xunit.v3;

// Nodes that run mostly wait, for disks and for elections: one test per core would leave the cores idle.
[assembly: Parallelization(MaxThreads = 5)]
