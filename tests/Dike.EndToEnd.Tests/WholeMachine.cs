namespace Dike.EndToEnd.Tests;

/// <summary>Tests whose node processes need all cores. Beside another such test, they miss their calls' deadlines.</summary>
[CollectionDefinition(nameof(WholeMachine), DisableParallelization = true)]
public sealed class WholeMachine;
