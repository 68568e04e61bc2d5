using static System.FormattableString;

namespace Dike.Generators.Tests.Cancels;

/// <summary>
/// Draws the body of an async method. The text compiles as a workflow's helper and as a plain method, whichever <c>JOB</c> stands for.
/// Ordinary steps take the token <c>token</c>, and those of a <c>catch</c> or <c>finally</c> take none, as in careful plain code.
/// </summary>
/// <param name="random">Its seed decides all.</param>
/// <param name="mayDrop">Whether it also has awaits that the compiler drops.</param>
internal sealed class DrawnMethod(Random random, bool mayDrop)
{
    private int _names;
    private int _left = 9;
    private bool _hasLambda;

    public string Draw() => $"{Statement(default)} {Loop(default, Try)} {Statement(default)}";

    private static string TokenOf(Place place) => place.IsInClause ? "default" : "token";

    private string Name(string prefix) => Invariant($"{prefix}{++_names}");

    private string Await(Place place) => Invariant($"await step({++_names}, {TokenOf(place)})");

    private string Block(Place place) => random.Next(3) == 0 ? $"{Statement(place)} {Statement(place)}" : Statement(place);

    private string Statement(Place place)
    {
        if (--_left < 0)
        {
            return $"{Await(place)};";
        }

        return random.Next(mayDrop ? 15 : 12) switch
        {
            < 3 => Try(place),
            < 6 => Loop(place, Block),
            < 8 => Branch(place),
            8 => Function(place),
            9 => Jump(place),
            < 12 => Expression(place),
            _ => Dropped(place),
        };
    }

    private string Try(Place place)
    {
        Place inCatch = place with { IsInClause = true };
        Place inFinally = new(IsInClause: true, IsInFinally: true, IsInLoop: false);
        string failing = $"try {{ {Block(place)} if (dice.Flip()) throw new System.IO.IOException(); }}";
        return random.Next(5) switch
        {
            0 => $"{failing} catch (System.IO.IOException) {{ {Block(inCatch)} }}",
            1 => $"{failing} catch (System.IO.IOException) when (dice != null) {{ {Block(inCatch)} }} finally {{ {Block(inFinally)} }}",
            2 => $"{failing} catch (System.IO.IOException) {{ }} catch (Cancelled) {{ {Block(inFinally)} throw; }}",
            _ => $"{failing} catch (System.IO.IOException) {{ }} finally {{ {Block(inFinally)} }}",
        };
    }

    private string Loop(Place place, Func<Place, string> drawBody)
    {
        string body = drawBody(place with { IsInLoop = true });
        string name = Name("n");
        return random.Next(9) switch
        {
            < 3 => $"while ({Condition(place)}) {{ {body} }}",
            3 => $"for (; {Condition(place)};) {{ {body} }}",
            4 => $"for (int {name} = {Await(place)}; {Condition(place)}; {name} += {Await(place)}) {{ {body} }}",
            5 => $"for (dice.Take({Await(place)}, out int {name}); {Condition(place)}; dice.Take({Await(place)}, out int {name}b)) {{ {body} }}",
            6 => $"do {{ {body} }} while ({Condition(place)});",
            7 => $"foreach (int {name} in new[] {{ {Await(place)}, 2 }}) {{ {body} }}",
            _ => $"while (dice.More() is var {name} && {name}) {{ {body} }}",
        };
    }

    private string Condition(Place place)
    {
        string name = Name("x");
        string step = Await(place);
        string test = random.Next(13) switch
        {
            0 => $"{step} > 0",
            1 => $"{step} is var {name}",
            2 => $"(object){step} is int {name}",
            3 => $"new[] {{ {step} }} is [var {name}]",
            4 => $"dice.Take({step}, out int {name})",
            5 => $"dice.Take({step}, out _)",
            6 => $"({step}, 1) is var ({name}, _)",
            7 => $"({step} switch {{ var {name} => {name} > 0 }})",
            8 => $"Array.Exists([{step}], one => one is var {name})",
            9 => $"(from one in new[] {{ {step} }} where one is var {name} select one).Any()",
            10 => $"{step} is var _",
            _ => $"(int?){step} is {{ }} {name}",
        };
        return $"{test} && dice.More()";
    }

    private string Branch(Place place)
    {
        string name = Name("b");
        return random.Next(5) switch
        {
            0 => $"if ({Await(place)} is var {name} && dice.Flip()) {{ {Block(place)} }} else {{ {Block(place)} }}",
            1 => $"switch ({Await(place)} + dice.Next()) {{ default: {Block(place)} break; case 1: {Block(place)} break; }}",
            2 => $"switch (dice.Next()) {{ case 0 when {Await(place)} > 1: case 1: {Block(place)} break; "
                + $"case var {name} when {Await(place)} > 0: {Block(place)} break; }}",
            3 => $"using (new System.IO.MemoryStream({Await(place)})) {{ {Block(place)} }}",
            _ => $"if (Off) {{ {Block(place)} }} else {{ {Block(place)} }}",
        };
    }

    /// <summary>The async lambdas of one method share a name, so there is only one.</summary>
    private string Function(Place place)
    {
        string name = Name("Local");
        if (_hasLambda || random.Next(2) == 0)
        {
            return $"{{ await {name}({TokenOf(place)}); async JOB {name}(CancellationToken token) {{ {Try(default)} }} }}";
        }

        _hasLambda = true;
        return $"{{ Func<CancellationToken, JOB> {name} = async token => {{ {Try(default)} }}; await {name}({TokenOf(place)}); }}";
    }

    private string Jump(Place place)
    {
        string label = Name("again");
        return random.Next(4) switch
        {
            0 when !place.IsInFinally => $"if ({Await(place)} > 0 && dice.Flip()) return;",
            1 when place.IsInLoop => $"if ({Await(place)} > 0 && dice.Flip()) continue;",
            2 when place.IsInLoop => $"if ({Await(place)} > 0 && dice.Flip()) break;",
            _ => $"{{ {label}: ; {Block(place)} if (dice.More()) goto {label}; }}",
        };
    }

    private string Expression(Place place) => random.Next(5) switch
    {
        0 => $"_ = dice.Flip() ? {Await(place)} : {Await(place)};",
        1 => $"_ = (dice.Flip() ? null : (int?){Await(place)}) ?? {Await(place)};",
        2 => $"_ = dice.Next() switch {{ 0 when {Await(place)} > 0 => {Await(place)}, _ => 0 }};",
        3 => $"_ = dice?.Take({Await(place)} + {Await(place)}, out _);",
        _ => $"_ = $\"{{({Await(place)})}} {{({Await(place)})}}\";",
    };

    private string Dropped(Place place) => random.Next(6) switch
    {
        0 => $"_ = Off && {Await(place)} > 0;",
        1 => $"_ = Off && dice.Flip() && {Await(place)} > 0;",
        2 => $"_ = Off ? {Await(place)} : {Await(place)};",
        3 => $"switch (1) {{ case 2 when {Await(place)} > 0: break; }}",
        4 => $"System.Diagnostics.Debug.Assert({Await(place)} > 0);",
        _ => $"Unwritten({Await(place)});",
    };

    /// <summary>Where a statement stands within its function.</summary>
    /// <param name="IsInClause">In a <c>catch</c> or <c>finally</c>.</param>
    /// <param name="IsInFinally">In a block that it must not leave early.</param>
    /// <param name="IsInLoop">In a loop that it may leave.</param>
    private readonly record struct Place(bool IsInClause, bool IsInFinally, bool IsInLoop);
}

/// <summary>The choices of a drawn method. Each run and each replay gets a new one, so they all go the same way.</summary>
public sealed class Dice
{
    private int _turns;
    private uint _state = 1;

    public int Next()
    {
        _state = unchecked((_state * 1664525) + 1013904223);
        return (int)((_state >> 16) % 3);
    }

    public bool Flip() => Next() == 0;

    /// <summary>Whether a loop takes another turn.</summary>
    public bool More() => ++_turns % 3 != 0 && _turns < 8;

    public bool Take(int value, out int copy)
    {
        copy = value;
        return true;
    }
}
