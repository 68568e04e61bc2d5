using System.Collections.Immutable;

namespace Dike.TestCluster.Tests.Workflows;

public enum Op
{
    Call,
    Sequence,
    Loop,
    Finally,
    Catch,

    // The model of a sequential script knows the members above.
    Delay,
    Signal,
    Pay,
    All,
    Race,
    Within,
    Child,
}

/// <summary>One statement of a drawn workflow. Its parts are indexes into the script.</summary>
public sealed record Statement(Op Op, int First = -1, int Second = -1);

/// <summary>Draws workflows. The last statement is the whole.</summary>
public static class Script
{
    public static ImmutableArray<Statement> Draw(Random random, Op last, int depth)
    {
        List<Statement> script = [];
        Add(depth);
        return [.. script];

        int Add(int left)
        {
            Op[] leaves = last > Op.Catch ? [Op.Call, Op.Call, Op.Call, Op.Delay, Op.Signal] : [Op.Call];
            Op op = left == 0 ? leaves[random.Next(leaves.Length)] : (Op)random.Next(left == depth ? 1 : 0, (int)last + 1);
            Statement statement = op switch
            {
                Op.Call or Op.Delay or Op.Signal => new(op),
                Op.Loop or Op.Pay or Op.Within or Op.Child => new(op, Add(left - 1)),
                _ => new(op, Add(left - 1), Add(left - 1)),
            };
            script.Add(statement);
            return script.Count - 1;
        }
    }

    public static string Describe(ImmutableArray<Statement> script, int at) => script[at] switch
    {
        { First: < 0 } leaf => $"{leaf.Op}",
        { Second: < 0 } one => $"{one.Op}({Describe(script, one.First)})",
        var two => $"{two.Op}({Describe(script, two.First)}, {Describe(script, two.Second)})",
    };
}
