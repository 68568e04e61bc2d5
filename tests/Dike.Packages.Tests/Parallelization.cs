using Xunit.Sdk;
using Xunit.v3;

// The builds are all in one collection, because they share a feed, and each keeps only one core busy.
[assembly: Parallelization(Mode = ParallelMode.All)]
