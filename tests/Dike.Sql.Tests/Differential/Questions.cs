using System.Numerics;

namespace Dike.Sql.Tests.Differential;

/// <summary>A statement on the table t, and the rows that C# computes for it.</summary>
internal sealed record Question(string Sql, IEnumerable<object?[]> Rows);

/// <summary>Draws statements. Each names its order and the place of nulls, whose default is a matter of dialect.</summary>
internal sealed class Questions(Sample[] rows, Random random)
{
    private static readonly Comparer<object?> Order = Comparer<object?>.Create(Values.Compare);

    private static readonly (string Sql, Predicate<int> Holds)[] Operators =
    [
        ("=", order => order == 0), ("<>", order => order != 0), ("<", order => order < 0), (">=", order => order >= 0),
    ];

    /// <summary>One of each form for each family.</summary>
    public IEnumerable<Question> Draw() =>
        from family in Terms.Families
        from form in new Func<Term, Term, Question>[] { Compare, Filter, Choose, Union, Join, (key, _) => Group(key) }
        select form(Pick(family), Pick(family));

    public Question UnionOfSums()
    {
        Term[] terms = [Pick(Terms.Money), Pick(Terms.Money)];
        return new(
            $"select 1 as a, sum({terms[0].Sql}) as b from t union all select 2, sum({terms[1].Sql}) from t order by 1",
            terms.Select((term, index) => new[] { Values.Of(index + 1), Sum(rows, term) }));
    }

    private static object? Id(Sample row) => Values.Of(row.Id);

    private static BigInteger? Sum(IEnumerable<Sample> some, Term term) =>
        some.Select(term.Of).OfType<BigInteger>().ToArray() is [_, ..] all ? all.Aggregate(BigInteger.Add) : null;

    private static bool? Holds(object? left, Predicate<int> holds, object? right) =>
        left is null || right is null ? null : holds(Values.Compare(left, right));

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];

    private object AValueOf(Term term) => Pick([.. rows.Select(term.Of).OfType<object>()]);

    /// <summary>The two databases print an interval differently.</summary>
    private string Shown(string sql, Term like) => AValueOf(like) is TimeSpan ? $"epoch_us({sql})" : sql;

    private Question Compare(Term left, Term right)
    {
        (string sign, Predicate<int> holds) = Pick(Operators);
        return new(
            $"select id as a, {left.Sql} {sign} {right.Sql} as b from t order by {left.Sql} nulls last, id",
            rows.OrderBy(left.Of, Order).Select(row => new[] { Id(row), Holds(left.Of(row), holds, right.Of(row)) }));
    }

    private Question Filter(Term left, Term right)
    {
        object?[] values = [AValueOf(left), AValueOf(left), AValueOf(right), AValueOf(right)];
        string[] literals = Array.ConvertAll(values, Values.Literal);
        return new(
            $"select id as a, {left.Sql} between {literals[0]} and {literals[1]} as b from t "
            + $"where {right.Sql} in ({literals[2]}, {literals[3]}) order by id",
            from row in rows
            where values.Skip(2).Contains(right.Of(row))
            let value = left.Of(row)
            select new[] { Id(row), Holds(value, order => order >= 0, values[0]) & Holds(value, order => order <= 0, values[1]) });
    }

    private Question Choose(Term left, Term right)
    {
        string[] choices =
            [$"case when flag then {left.Sql} else {right.Sql} end", $"coalesce({left.Sql}, {right.Sql})", $"least({left.Sql}, {right.Sql})"];
        return new(
            $"select {string.Join(", ", choices.Zip("abc", (sql, name) => $"{Shown(sql, left)} as {name}"))} from t order by id",
            from row in rows
            let both = new[] { left.Of(row), right.Of(row) }
            select new[] { both[row.Flag ? 0 : 1], both[0] ?? both[1], both.Order(Order).First() });
    }

    private Question Union(Term left, Term right) => new(
        $"select {Shown("v", left)} as a from (select {left.Sql} as v from t union select {right.Sql} from t) u order by v nulls last",
        rows.Select(left.Of).Union(rows.Select(right.Of)).Order(Order).Select(value => new[] { value }));

    private Question Join(Term left, Term right)
    {
        (string sign, Predicate<int> holds) = Pick(Operators);
        return new(
            $"select x.id as a, y.id as b from (select id, {left.Sql} as v from t) x join (select id, {right.Sql} as v from t) y "
            + $"on x.v {sign} y.v order by 1, 2",
            from x in rows from y in rows where Holds(left.Of(x), holds, right.Of(y)) == true select new[] { Id(x), Id(y) });
    }

    private Question Group(Term key)
    {
        Term money = Pick(Terms.Money);
        return new(
            $"select {Shown("k", key)} as a, sum(m) as b, round(avg(price), 4) as c from (select {key.Sql} as k, {money.Sql} as m, price from t) g "
            + "group by k order by k nulls last",
            from some in rows.GroupBy(key.Of).OrderBy(some => some.Key, Order)
            let average = Values.Divide(Sum(some, Terms.Money[0])!.Value, some.Count() * Values.One)
            select new[] { some.Key, Sum(some, money), average });
    }
}
