namespace Dike.Migration;

/// <summary>Decides which methods that see a whole object run on a stored one. A method is due while the object lacks what it adds.</summary>
internal sealed class ObjectMethods
{
    private readonly Layout _from;
    private readonly Layout _to;
    private readonly int[] _sources;

    /// <param name="from">The stored object.</param>
    /// <param name="to">The target.</param>
    /// <param name="sources">See <see cref="MemberPairs.Of"/>.</param>
    /// <param name="isCall">Whether the stored build's reverse methods can run.</param>
    public ObjectMethods(Layout from, Layout to, int[] sources, bool isCall)
    {
        _from = from;
        _to = to;
        _sources = sources;
        ObjectMethod[] all = [.. to.Methods.Where(one => !one.IsReverse), .. from.Methods.Where(one => one.IsReverse && isCall && IsWanted(one))];
        Due = [.. all.Where(one => Inputs(one).All(index => index >= 0)).Select(one => (one, Outputs(one))).Where(one => one.Item2.Length > 0)];
        string[] given = [.. Due.SelectMany(one => one.Outputs)];
        if (given.GroupBy(name => name).FirstOrDefault(alike => alike.Count() > 1) is { } twice)
        {
            Refusal = $"Two migration methods compute {twice.Key} of {to.Type} from the same data. Keep one of them.";
        }
        else if (Array.Find(all, one => !Added(one).Any(added => Has(one, added) || given.Contains(added.Name))) is { } stuck)
        {
            Refusal = $"The data lacks {stuck.Takes.Members[Array.IndexOf(Inputs(stuck), -1)].Name} of {to.Type}, which {stuck.Method.Name} takes. "
                + "Add a migration method that takes the members of that data, or deploy the builds in between first.";
        }
    }

    /// <summary>The methods that run, each with the names of the target's members that it sets.</summary>
    public (ObjectMethod Method, string[] Outputs)[] Due { get; }

    /// <summary>Why the object can get no value that a method should give it, or null.</summary>
    public string? Refusal { get; }

    /// <summary>For each member of the method's parameter, the index of the stored one, or -1.</summary>
    public int[] Inputs(ObjectMethod method) =>
    [
        .. method.Takes.Members.Select(input => Array.FindIndex(
            _from.Members, stored => MemberPairs.Successors(stored, _from.Members, method.Takes.Members).Contains(input))),
    ];

    /// <summary>The members of the result that the parameter lacks, or has with another type.</summary>
    public static IEnumerable<LayoutMember> Added(ObjectMethod method) =>
        method.Gives.Members.Where(output => !method.Takes.Members.Any(input => input.Name == output.Name && input.Layout.Matches(output.Layout)));

    /// <summary>Whether the target has the earlier form that a reverse method makes.</summary>
    private bool IsWanted(ObjectMethod reverse) =>
        Added(reverse).All(added => _to.Members.Any(member => member.Name == added.Name && member.Layout.Resembles(added.Layout)));

    /// <summary>Once a method has run, it sets only members that were added to it later.</summary>
    private string[] Outputs(ObjectMethod method) =>
    [
        .. (Added(method).Any(added => Has(method, added)) ? Added(method).Where(added => !Has(method, added)) : method.Gives.Members)
            .Select(output => output.Name).Intersect(_to.Members.Select(member => member.Name)),
    ];

    /// <summary>Whether the stored object has a member of the result, other than in the form that the method takes.</summary>
    private bool Has(ObjectMethod method, LayoutMember output) =>
        Array.FindIndex(_to.Members, member => member.Name == output.Name) is >= 0 and int target && _sources[target] is >= 0 and int source
        && !method.Takes.Members.Any(input => input.Name == _from.Members[source].Name && input.Layout.Matches(_from.Members[source].Layout));
}
