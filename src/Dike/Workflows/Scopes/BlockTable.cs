using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Dike.Workflows;

/// <summary>
/// Tells whether a suspended async method stands in a <c>catch</c> or <c>finally</c>. The compiler numbers a method's awaits, and keeps the
/// current number in a field of its state machine. The generator lists the block of each number, in a <see cref="DikeWorkflowBlocksAttribute"/>.
/// </summary>
internal sealed class BlockTable(FieldInfo state, string[] candidates)
{
    public const DynamicallyAccessedMemberTypes Fields =
        DynamicallyAccessedMemberTypes.PublicFields | DynamicallyAccessedMemberTypes.NonPublicFields;

    /// <summary>False if the generator has failed, or is of a release before 0.5.</summary>
    public static bool AreListedIn(Assembly assembly) => assembly.IsDefined(typeof(DikeWorkflowBlocksAttribute));

    /// <returns>Null if the method awaits in no such block.</returns>
    public static BlockTable? Of<[DynamicallyAccessedMembers(Fields)] TStateMachine>() => Cache<TStateMachine>.Table;

    /// <summary>Lambdas of one method, and overloads, share a name. If they differ, the stronger protection counts, and the build warns.</summary>
    public BlockKind BlockOf(IAsyncStateMachine suspended)
    {
        int number = (int)state.GetValue(suspended)!;
        BlockKind block = BlockKind.Forward;
        foreach (string awaits in candidates)
        {
            if (number < awaits.Length && awaits[number] == 'f')
            {
                return BlockKind.Compensation;
            }

            if (number < awaits.Length && awaits[number] == 'c')
            {
                block = BlockKind.Catch;
            }
        }

        return block;
    }

    private static BlockTable? Find([DynamicallyAccessedMembers(Fields)] Type type)
    {
        FieldInfo[] fields = type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        if (Array.Find(fields, field => field.Name == "<>1__state") is not { } state)
        {
            return null;
        }

        // A method that awaits in a finally keeps the pending exception in a field of its own.
        bool mayAwaitInFinally = Array.Exists(fields, field => field.FieldType == typeof(object) && field.Name.StartsWith('<'));
        string name = NameOf(type);
        string[] candidates =
        [
            .. from listed in type.Assembly.GetCustomAttributes<DikeWorkflowBlocksAttribute>()
               where listed.Method == name && (mayAwaitInFinally || !listed.Awaits.Contains('f', StringComparison.Ordinal))
               select listed.Awaits,
        ];
        return candidates.Length == 0 ? null : new BlockTable(state, candidates);
    }

    /// <summary>Such as <c>&lt;Run&gt;d__3</c>, <c>&lt;&lt;Run&gt;b__3_0&gt;d</c> and <c>&lt;&lt;Run&gt;g__Local|3_0&gt;d</c>.</summary>
    private static string NameOf(Type stateMachine)
    {
        string[] parts = stateMachine.Name.TrimStart('<').Split('>');
        string method = parts[0][(parts[0].LastIndexOf('-') + 1)..];
        string inner = parts[1][0] switch
        {
            'b' => "=>",
            'g' => parts[1].Split('|')[0]["g__".Length..],
            _ => "",
        };
        string owner = "";
        string? space = null;
        for (Type? outer = stateMachine.DeclaringType; outer is not null; outer = outer.DeclaringType)
        {
            // Under Native AOT, a type that is nested twice has no namespace.
            space = outer.Namespace;
            if (!outer.Name.StartsWith("<>", StringComparison.Ordinal))
            {
                owner = $".{DeclaredNameOf(outer)}{owner}";
            }
        }

        return $"{space}{owner}/{method}/{inner}".TrimStart('.');
    }

    /// <summary>Without the number of type parameters, and without the prefix of a file-local type.</summary>
    private static string DeclaredNameOf(Type type)
    {
        string name = type.Name.Split('`')[0];
        return name.StartsWith('<') ? name.Split('>')[1].Split("__", 2)[^1] : name;
    }

    private static class Cache<[DynamicallyAccessedMembers(Fields)] TStateMachine>
    {
        public static readonly BlockTable? Table = Find(typeof(TStateMachine));
    }
}
