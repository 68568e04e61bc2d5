namespace Dike.TestCluster.Tests;

[StateMachine]
public sealed partial class Pantry
{
    private readonly StateDictionary<string, Jar> _jars = [];
    private readonly StateQueue<string> _history = ["opened"];

    [Command]
    public int Add(params string[] names)
    {
        foreach (string name in names)
        {
            _jars.TryAdd(name, new Jar());
            _jars[name].Count++;
            _history.Enqueue(name);
        }

        return _history.Count - 1;
    }

    [Command]
    public byte[] Dump(int bytes) => new byte[bytes * _history.Count];

    [Query]
    public Reply<int> CountOf(string name) => _jars.TryGetValue(name, out Jar? jar) ? jar.Count : Reply.Reject("not-found");

    [Query]
    public IReadOnlyCollection<string> Names() => _jars.Keys;

    [Query]
    public (string Key, int Partition, DateTimeOffset Time, int Jars) Describe(QueryContext context) =>
        (context.Key, context.Partition, context.Time, _jars.Count);

    [Query]
    public Reply<int> Later() => Reply.With(_jars.Count).Then(_ => { });

    private sealed class Jar
    {
        public int Count { get; set; }
    }
}
