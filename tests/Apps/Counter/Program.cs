using CounterSample;
using Dike;
using Dike.Node;

if (args is not [string directory, string word])
{
    await Console.Error.WriteLineAsync("Usage: Counter DIRECTORY WORD. Counts the word once more, in a node that keeps its data in the directory.");
    return 2;
}

try
{
    var options = new DikeNodeOptions { Node = { Name = "dike-0", Listen = "127.0.0.1:0", DataDirectory = directory } };
    options.StateMachines.Add<Counter>();
    await using DikeNode node = await DikeNode.StartAsync(options);
    await node.Client.Admin.CreateRingAsync("Counter", partitions: 1, replicas: 1);
    Tally tally = await node.Client.Counter("words").AddAsync(word);
    Console.WriteLine($"{word}: {tally.Count} since {tally.Since:u}");
    return 0;
}
catch (DikeException error)
{
    await Console.Error.WriteLineAsync(error.Message);
    return 1;
}
