using Xunit.v3;

// These tests mostly wait, for elections and for RocksDB to resume.
[assembly: Parallelization(MaxThreads = 5)]
