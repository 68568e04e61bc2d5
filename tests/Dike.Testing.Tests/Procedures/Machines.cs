using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Procedures;

/// <summary>Immutable fields, an index and a unique value. Only Open creates a key.</summary>
[StateMachine, StateIndex("ByCents", nameof(_cents)), DikeUnique("Owner", nameof(_owner))]
internal sealed partial class Pouch
{
    private long _cents;
    private string _owner = "";

    [Command(Creates = true)]
    public void Open(long cents) => _cents = cents;

    [Command]
    public Reply<long> Add(long cents)
    {
        _cents += cents;
        return _cents < 0 ? Reply.Reject<long>("short", "Not enough.") : Reply.With(_cents);
    }

    [Command]
    public void Give(string owner) => _owner = owner;

    [Command]
    public void AddLater(long cents, CommandContext context) => context.After(this, TimeSpan.FromMinutes(1)).Add(cents);

    [Command]
    public void Close(CommandContext context) => context.Forget(dropWork: true);

    [Command]
    public void Erase(CommandContext context) => context.Erase();

    [Query]
    public long Cents() => _cents;

    [Query]
    public int Plus(int cents, IEnumerable<int> lines) => (int)_cents + cents + lines.Sum();

    [Query]
    public string Owner() => _owner;
}

/// <summary>A list, so that a rollback runs earlier commands again.</summary>
[StateMachine]
internal sealed partial class Journal
{
    private readonly List<string> _lines = [];
    private Deferred<string>? _reader;

    [Command]
    public void Note(string line, CommandContext context)
    {
        _lines.Add(line);
        context.Logger.LogInformation("Noted {Line}", line);
        if (line == "throw")
        {
            throw new InvalidOperationException("Thrown after a write.");
        }

        if (line == "crash")
        {
            throw new InsufficientMemoryException();
        }

        if (_reader is { } reader)
        {
            context.Complete(reader, line);
            _reader = null;
        }
    }

    [Command]
    public Reply<string> AwaitNext()
    {
        Reply<string> reply = Reply.Defer(out Deferred<string> ticket);
        _reader = ticket;
        return reply;
    }

    [Command]
    public int Record(int cents, IEnumerable<int> lines)
    {
        _lines.Add($"{cents}:{string.Join('+', lines)}");
        return _lines.Count;
    }

    /// <summary>Each line is sent, and has a timer, while the message with all lines is written.</summary>
    [Command]
    public void Spread(int cents, int[] lines, CommandContext context) => context.Send<Journal>("all").Record(cents, lines.Select(line =>
    {
        context.Send<Journal>("sent").Record(line, []);
        context.After(this, TimeSpan.Zero).Record(line, []);
        return line;
    }));

    [Query]
    public int Quote(int count) => count + _lines.Count;

    [Query]
    public int Price() => 30 + _lines.Count;

    [Command]
    public (Guid Id, long Number) Draw(CommandContext context) => (context.NewGuid(), context.Random.NextInt64(long.MaxValue));

    [Command]
    public void Tell(string key, string line, CommandContext context) => context.Send<Rack>(key).Put(line);

    [Command]
    public void Pass(string key, string line, CommandContext context) => context.Send<Journal>(key).Note(line);

    [Command]
    public void Fetch(string line, CommandContext context) => context.Start(this).Shout(line);

    [Effect(Result = nameof(Shouted))]
    internal static Task<string> Shout(string line) => Task.FromResult(line.ToUpperInvariant());

    [Command(Internal = true)]
    internal void Shouted(EffectResult<string> result) => _lines.Add(result.Value!);

    [Query]
    public string Text() => string.Join(' ', _lines);
}

/// <summary>Answers its second caller while the answer to the first is written.</summary>
[StateMachine]
internal sealed partial class Lobby
{
    private readonly List<Deferred<(int Cents, IEnumerable<int> Lines)>> _waiting = [];

    [Command]
    public Reply<(int Cents, IEnumerable<int> Lines)> Join()
    {
        Reply<(int Cents, IEnumerable<int> Lines)> reply = Reply.Defer(out Deferred<(int Cents, IEnumerable<int> Lines)> ticket);
        _waiting.Add(ticket);
        return reply;
    }

    [Command]
    public void Answer(int[] lines, CommandContext context)
    {
        context.Complete(_waiting[0], (500, lines.Where(line => context.Complete(_waiting[1], (line, Enumerable.Empty<int>())))));
        _waiting.Clear();
    }
}

/// <summary>A state collection, in a key that expires.</summary>
[StateMachine(ExpireAfter = "1h")]
internal sealed partial class Rack
{
    private readonly StateList<string> _items = new();

    [Command]
    public void Put(string item) => _items.Add(item);

    [Query]
    public string Text() => string.Join(' ', _items);
}

/// <summary>Has several partitions, so a transaction with it locks keys.</summary>
[StateMachine]
internal sealed partial class Abroad
{
    private int _count;

    [Command]
    public void Count() => _count++;
}

[StateMachine]
internal sealed partial class Teller
{
    private string _outcome = "";

    [Command]
    public void RunLater(string[] script, CommandContext context) => context.After(this, TimeSpan.FromSeconds(1)).Run(script);

    [Command]
    public void AskToRun(string[] script, CommandContext context) => context.Ask<Teller>("asked", nameof(Ran)).Run(script);

    [Query]
    public string Outcome() => _outcome;

    [Command(Internal = true)]
    internal void Ran(AskResult<string> result) => _outcome = result.Outcome == AskOutcome.Succeeded ? result.Value! : result.Code!;

    /// <summary>Each line is a verb, a key and a value. A line that starts with "try" catches all exceptions.</summary>
    /// <returns>What the lines have given, with spaces between.</returns>
    [Procedure]
    private static string Run(string[] script, ProcedureContext call)
    {
        List<string> values = [];
        foreach (string line in script)
        {
            string[] words = line.Split(' ');
            try
            {
                values.Add(Do(words[0] == "try" ? words[1..] : words, call));
            }
            catch (Exception) when (words[0] == "try")
            {
                values.Add("caught");
            }
        }

        return string.Join(' ', values.Where(value => value.Length > 0));
    }

    [Procedure(ReadOnly = true)]
    private static string Read(string[] script, ProcedureContext call) => string.Join(' ', script.Select(line => Ask(line.Split(' '), call)));

    [Procedure]
    private static void OpenMany(int keys, int reads, ProcedureContext call)
    {
        for (int key = 0; key < keys; key++)
        {
            call.Pouch($"m{key}").Open(key);
            call.Pouch($"m{key}").AddLater(1);
        }

        for (int read = 0; read < reads; read++)
        {
            call.Journal("j").Text();
        }
    }

    [Procedure]
    private static void Bill(string[] journals, ProcedureContext call) =>
        call.Journal("bill").Record(500, journals.Where(key => call.Journal(key).Quote(2) > 0).Select(key => call.Journal(key).Price()));

    [Procedure]
    private static void BillQuotes(string[] journals, ProcedureContext call) =>
        call.Journal("bill").Record(500, journals.Select(key => call.Journal(key).Quote(2)));

    [Procedure(ReadOnly = true)]
    private static int Requote(string[] journals, ProcedureContext call) =>
        call.Pouch("a").Plus(500, journals.Where(key => call.Journal(key).Quote(2) > 0).Select(key => call.Journal(key).Price()));

    [Procedure]
    private static void Fill(int first, int count, ProcedureContext call)
    {
        for (int key = first; key < first + count; key++)
        {
            call.Pouch($"f{key}").Open(100);
        }
    }

    /// <summary>Moves each pouch to the end of the look-up that the loop reads.</summary>
    [Procedure]
    private static void Enrich(ProcedureContext call)
    {
        foreach (string key in call.PouchPartitions().ByCents())
        {
            call.Pouch(key).Add(100);
        }
    }

    [Procedure]
    private static long Audit(int rounds, ProcedureContext call) =>
        Enumerable.Range(0, rounds).SelectMany(_ => call.PouchPartitions().ByCents()).Sum(key => call.Pouch(key).Cents());

    [Procedure]
    private static int Peek(int rounds, ProcedureContext call)
    {
        ProcedureMatches all = call.PouchPartitions().ByCents();
        return Enumerable.Range(0, rounds).Count(_ => all.Any() && all.First() == "a" && all.Take(2) is ["a", "b"] && all.Take(0) is []);
    }

    [Procedure]
    private static string[] Draw(ProcedureContext call) =>
    [
        $"{call.NewGuid()}", $"{call.Random.NextInt64(long.MaxValue)}",
        .. ((string[])["a", "a", "b"]).Select(key => call.Journal(key).Draw()).SelectMany(drawn => (string[])[$"{drawn.Id}", $"{drawn.Number}"]),
    ];

    private static string Do(string[] words, ProcedureContext call)
    {
        string key = words[1];
        switch (words[0])
        {
            case "add":
                return $"{call.Pouch(key).Add(long.Parse(words[2], CultureInfo.InvariantCulture))}";
            case "open":
                call.Pouch(key).Open(long.Parse(words[2], CultureInfo.InvariantCulture));
                break;
            case "later":
                call.Pouch(key).AddLater(long.Parse(words[2], CultureInfo.InvariantCulture));
                break;
            case "give":
                call.Pouch(key).Give(words[2]);
                break;
            case "close":
                call.Pouch(key).Close();
                break;
            case "erase":
                call.Pouch(key).Erase();
                break;
            case "note":
                call.Journal(key).Note(words.ElementAtOrDefault(2)!);
                break;
            case "tell":
                call.Journal("j").Tell(key, words[2]);
                break;
            case "await":
                return call.Journal(key).AwaitNext();
            case "put":
                call.Rack(key).Put(words[2]);
                break;
            case "reject":
                throw call.Reject(key);
            default:
                return Ask(words, call);
        }

        return "";
    }

    private static string Ask(string[] words, ProcedureContext call) => words[0] switch
    {
        "cents" => $"{call.Pouch(words[1]).Cents()}",
        "exists" => $"{call.Pouch(words[1]).Exists}",
        "racked" => $"{call.Rack(words[1]).Exists}",
        "journal" => call.Journal(words[1]).Text(),
        "rack" => call.Rack(words[1]).Text(),
        "poorest" => string.Join('<', call.PouchPartitions().ByCents().Take(int.Parse(words[1], CultureInfo.InvariantCulture))),
#pragma warning disable DIKE0144 // Logs of 0.6 have it.
        "limited" => string.Join('<', call.PouchPartitions().ByCents().Keys(int.Parse(words[1], CultureInfo.InvariantCulture))),
#pragma warning restore DIKE0144
        "count" => $"{call.PouchPartitions().ByCents().From(long.Parse(words[1], CultureInfo.InvariantCulture)).Count()}",
        "owner" => call.PouchPartitions().OwnerOfOwner(words[1]) ?? "nobody",
        _ => throw new ArgumentException(words[0]),
    };
}
