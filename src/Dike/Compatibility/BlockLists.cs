namespace Dike.Compatibility;

/// <summary>
/// Reads the lists that say in which block each await of a workflow stands. A list has one letter for each await, by the compiler's number.
/// The engine looks up a suspended method with this code, and the build checks every compiled await with the same code.
/// </summary>
internal static class BlockLists
{
    public const char Forward = '-', InCatch = 'c', InFinally = 'f';

    /// <summary>The field in which a state machine keeps the number of its await.</summary>
    public const string StateField = "<>1__state";

    /// <summary>The name under which a state machine is listed.</summary>
    /// <param name="space">The namespace of the outermost type.</param>
    /// <param name="owners">The names of the types around it, from the outside.</param>
    /// <param name="stateMachine">Such as <c>&lt;Run&gt;d__3</c> or <c>&lt;&lt;Run&gt;g__Local|3_0&gt;d</c>.</param>
    public static string NameOf(string? space, IEnumerable<string> owners, string stateMachine)
    {
        string[] parts = stateMachine.TrimStart('<').Split('>');
        string method = parts[0].Split('-').Last();
        string inner = parts[1][0] switch
        {
            'b' => "=>",
            'g' => parts[1].Split('|')[0].Remove(0, "g__".Length),
            _ => "",
        };
        IEnumerable<string> declared = owners.Where(owner => !owner.StartsWith("<>", StringComparison.Ordinal));
        return $"{space}{string.Concat(declared.Select(owner => "." + DeclaredNameOf(owner)))}/{method}/{inner}".TrimStart('.');
    }

    /// <summary>Lambdas of one method, and overloads, share a name. This drops the lists of those namesakes that a state machine cannot be.</summary>
    /// <param name="namesakes">The lists with the state machine's name.</param>
    /// <param name="mayAwaitInFinally">Whether it has a field for the exception that is pending during a <c>finally</c>.</param>
    public static string[] Narrow(IEnumerable<string> namesakes, bool mayAwaitInFinally)
    {
        string[] lists = [.. namesakes.Distinct()];
        return lists.Length == 1 || mayAwaitInFinally ? lists : Array.FindAll(lists, list => list.All(letter => letter != InFinally));
    }

    /// <summary>If the lists differ, the stronger protection counts.</summary>
    public static char BlockOf(string[] lists, int number)
    {
        char block = Forward;
        foreach (string list in lists)
        {
            if (number < list.Length && list[number] != Forward && block != InFinally)
            {
                block = list[number];
            }
        }

        return block;
    }

    /// <summary>Without the number of type parameters, and without the prefix of a file-local type.</summary>
    private static string DeclaredNameOf(string type)
    {
        string name = type.Split('`')[0];
        return name[0] == '<' ? name.Split('>')[1].Split(["__"], 2, StringSplitOptions.None).Last() : name;
    }
}
