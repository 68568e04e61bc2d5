using static System.FormattableString;

namespace Dike.Generators.Tests.Procedures;

/// <summary>Draws the code of a procedure over the machines of <see cref="DrawnProgram"/>.</summary>
internal sealed class DrawnProcedure(Random random, bool isReadOnly)
{
    private const int Depth = 3;

    private readonly Stack<string> _keys = [];
    private int _names;

    public string Draw(string name)
    {
        string body = Statements(2);
        (string type, string result) = random.Next(4) switch
        {
            0 => ("int", $"total + {Number(Depth)}"),
            1 => ("IEnumerable<int>", $"{Numbers(Depth)}.Append(total)"),
            2 => ("Bill", $"new Bill(total, {Numbers(Depth)}, {Key(Depth)})"),
            _ => ("(string, IEnumerable<int>, int)", $"({Key(Depth)}, {Numbers(Depth)}, total)"),
        };
        string mark = isReadOnly ? "[Procedure(ReadOnly = true)]" : "[Procedure]";
        return $"{mark} public static {type} {name}(int total, IEnumerable<string> named, ProcedureContext call) {{ {body} return {result}; }}";
    }

    private string Statements(int depth) => string.Join(' ', Enumerable.Range(0, random.Next(1, 4)).Select(_ => Statement(depth)));

    private string Statement(int depth) => random.Next(depth == 0 ? 4 : 9) switch
    {
        0 => $"total = (7 * total + {Number(Depth)}) % 1000;",
        < 4 => $"total = (7 * total + {CallWithSequence(Depth)}) % 1000;",
        4 => $"if ({Test(2)}) {{ {Statements(depth - 1)} }} else {{ {Statements(depth - 1)} }}",
        5 or 6 => WithKey(Keys(2), (keys, key) => $"foreach (string {key} in {keys}) {{ {Statements(depth - 1)} }}"),
        7 => $"if ({Test(1)} && {Test(1)}) throw call.Reject(\"own\");",
        _ => $"try {{ total += {Receipt()}.Total(\"half\", {Numbers(2)}.Select(n => 8 / (n % 4))); }} catch (DivideByZeroException) {{ total++; }}",
    };

    private string Number(int depth) => random.Next(depth <= 0 ? 3 : isReadOnly ? 9 : 12) switch
    {
        0 => Invariant($"{random.Next(600)}"),
        1 => "total",
        2 => $"{Ware(depth)}.Left()",
        3 => $"{Ware(depth)}.Quote({Number(depth - 1)}, {Key(depth - 1)})",
        4 => $"({Numbers(depth - 1)}.Sum() % 100)",
        5 => $"(int){LookUp(depth)}.Count()",
        6 => $"({Test(depth - 1)} ? {Number(depth - 1)} : {Number(depth - 1)})",
        7 or 8 => CallWithSequence(depth),
        9 or 10 => $"{Ware(depth)}.Take({Number(depth - 1)} % 3)",
        _ => $"{Ware(depth)}.Move({Number(depth - 1)} % 3)",
    };

    private string CallWithSequence(int depth) => Receipt() + (isReadOnly ? 0 : random.Next(8)) switch
    {
        0 => $".Total({Key(depth - 1)}, {Numbers(depth - 1)})",
        1 => $".Record({Number(depth - 1)}, {Numbers(depth - 1)})",
        2 => $".File(new Bill({Number(depth - 1)}, {Numbers(depth - 1)}, {Key(depth - 1)}), {Number(depth - 1)})",
        3 => $".Pair(({Key(depth - 1)}, {Numbers(depth - 1)}), {Number(depth - 1)} / 4m)",
        4 => $".Both({Numbers(depth - 1)}, {Keys(depth - 1)})",
        5 => $".Table(new() {{ [\"z\"] = {Numbers(depth - 1)}, [\"a\"] = {Numbers(depth - 1)} }}, {Test(depth - 1)})",
        6 => WithKey(Keys(depth - 1), (keys, key) => $".Grid({keys}.Select({key} => {Numbers(depth - 2)}))"),
        _ => $".Pad(new string('p', {Number(depth - 1)}), {Numbers(depth - 1)})",
    };

    private string Numbers(int depth) => random.Next(depth <= 0 ? 3 : 8) switch
    {
        < 3 => WithKey(Keys(depth - 1), (keys, key) => $"{keys}.Select({key} => {Number(depth - 1)} + {Ware(0)}.Quote(2, {key}))"),
        3 => WithKey(Keys(depth - 1), (keys, key) => $"(from {key} in {keys} where {Test(depth - 1)} select {Number(depth - 1)})"),
        4 => $"{(isReadOnly ? "Quotes" : "Drain")}(call, {Keys(depth - 1)})",
        5 => $"{Ware(depth)}.Steps({Number(depth - 1)} % 4)",
        6 => $"{Numbers(depth - 1)}.Concat({Numbers(depth - 1)})",
        _ => $"new[] {{ {Number(depth - 1)}, {Number(depth - 1)} }}.AsEnumerable()",
    };

    private string Keys(int depth) => random.Next(depth <= 0 ? 3 : 5) switch
    {
        0 => "named",
        1 => LookUp(depth),
        2 => Invariant($"{LookUp(depth)}.Take({random.Next(3)})"),
        _ => WithKey(Keys(depth - 1), (keys, key) => $"{keys}.Where({key} => {Test(depth - 1)})"),
    };

    private string Key(int depth) => random.Next(depth <= 0 ? 3 : 5) switch
    {
        < 2 when _keys.Count > 0 => _keys.Peek(),
        < 3 => Invariant($"\"w{random.Next(DrawnProgram.Wares)}\""),
        3 => $"({LookUp(depth)}.FirstOrDefault() ?? \"w0\")",
        _ => Invariant($"(\"w\" + {Number(depth - 1)} % {DrawnProgram.Wares})"),
    };

    private string Test(int depth) => random.Next(3) switch
    {
        0 => $"{Ware(depth)}.Has({Number(depth - 1)} % 20)",
        1 => $"{LookUp(depth)}.Any()",
        _ => $"({Number(depth - 1)} % 2 == 0)",
    };

    private string LookUp(int depth) => "call.WarePartitions().ByShelf" + random.Next(4) switch
    {
        0 => Invariant($"({random.Next(3)}).Descending()"),
        1 when depth > 0 => $"({Number(depth - 1)} % 3)",
        _ => Invariant($"({random.Next(3)})"),
    };

    private string Ware(int depth) => $"call.Ware({Key(depth - 1)})";

    private string Receipt() => Invariant($"call.Receipt(\"r{random.Next(2)}\")");

    /// <summary>Draws code that has a variable for each of some keys.</summary>
    private string WithKey(string keys, Func<string, string, string> draw)
    {
        _keys.Push(Invariant($"key{_names++}"));
        string code = draw(keys, _keys.Peek());
        _keys.Pop();
        return code;
    }
}
