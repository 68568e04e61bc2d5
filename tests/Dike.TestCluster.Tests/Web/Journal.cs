namespace Dike.TestCluster.Tests.Web;

[StateMachine]
internal sealed partial class Journal
{
    private readonly long _id;
    private readonly StateList<string> _lines = [];

    public Journal() => _id = long.MaxValue;

    [Command]
    public void Write(string line, int times)
    {
        for (int index = 0; index < times; index++)
        {
            _lines.Add(line);
        }
    }

    [Command]
    public void Fail(string message) => throw new FormatException(message);

    [Command]
    public void Mail(string message, CommandContext context) => context.Start(this).Send(message);

    [Query]
    public long Id() => _id;

    [Query]
    public string Line(int index) => _lines[index];

    [Effect(RetryDelay = "1h")]
    internal static Task Send(string message, EffectContext effect) => throw new IOException(message);
}

[StateMachine(Scope = StateScope.Partition)]
internal sealed partial class Turnstile
{
    private int _passed;

    [Command]
    public int Pass() => ++_passed;
}
