namespace Dike.Testing.Tests.Reads;

[StateMachine(ExpireAfter = "1h")]
internal sealed partial class Author
{
    private string _name = "";

    [Command(Creates = true)]
    public void Rename(string name) => _name = name;

    [Command]
    public void Delete(CommandContext context) => context.Forget();

    [Command]
    public void Erase(CommandContext context) => context.Erase();

    [Query]
    public Reply<string> Greet(string greeting, QueryContext context) => _name switch
    {
        "shy" => Reply.Reject("private", "No."),
        "broken" => throw new InvalidOperationException("Broken."),
        _ => $"{greeting} {_name} at {context.Key}",
    };

    /// <summary>The name is the length.</summary>
    [Query]
    public byte[] Portrait() => new byte[int.Parse(_name, System.Globalization.CultureInfo.InvariantCulture)];
}

[StateMachine(Scope = StateScope.Partition)]
internal sealed partial class Scores
{
    private readonly Dictionary<string, int> _scores = [];

    [Command]
    public void Set(int score, CommandContext context) => _scores[context.Key] = score;

    [Query]
    public int Read(QueryContext context) => _scores.GetValueOrDefault(context.Key);
}
