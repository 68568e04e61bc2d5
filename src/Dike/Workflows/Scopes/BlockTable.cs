using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Dike.Compatibility;

namespace Dike.Workflows;

/// <summary>
/// Tells whether a suspended async method stands in a <c>catch</c> or <c>finally</c>. The compiler numbers a method's awaits, and keeps the
/// current number in a field of its state machine. The generator lists the block of each number, in a <see cref="DikeWorkflowBlocksAttribute"/>.
/// </summary>
internal sealed class BlockTable(FieldInfo state, string[] checkedLists, string[] guessedLists)
{
    public const DynamicallyAccessedMemberTypes Fields =
        DynamicallyAccessedMemberTypes.PublicFields | DynamicallyAccessedMemberTypes.NonPublicFields;

    /// <summary>False if the generator has failed, or is of a release before 0.5.</summary>
    public static bool AreListedIn(Assembly assembly) => assembly.IsDefined(typeof(DikeWorkflowBlocksAttribute));

    /// <summary>False if release 0.5 has compiled a method that awaits in such a block.</summary>
    public static bool AreCheckedIn(Assembly assembly) =>
        assembly.GetCustomAttributes<DikeWorkflowBlocksAttribute>().All(listed => listed.Guessed.Length == 0 || listed.Checked is not null);

    /// <returns>Null if the method awaits in no such block.</returns>
    public static BlockTable? Of<[DynamicallyAccessedMembers(Fields)] TStateMachine>() => Cache<TStateMachine>.Table;

    /// <param name="suspended">The method's state machine.</param>
    /// <param name="replaysGuesses">See <see cref="TaskRunner.ReplaysGuesses"/>.</param>
    public AwaitPlace PlaceOf(IAsyncStateMachine suspended, bool replaysGuesses)
    {
        int number = (int)state.GetValue(suspended)!;
        BlockKind block = KindOf(checkedLists, number);
        return new(replaysGuesses ? KindOf(guessedLists, number) : block, block);
    }

    private static BlockKind KindOf(string[] lists, int number) => BlockLists.BlockOf(lists, number) switch
    {
        BlockLists.InFinally => BlockKind.Compensation,
        BlockLists.InCatch => BlockKind.Catch,
        _ => BlockKind.Forward,
    };

    private static BlockTable? Find([DynamicallyAccessedMembers(Fields)] Type type)
    {
        FieldInfo[] fields = type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        if (Array.Find(fields, field => field.Name == BlockLists.StateField) is not { } state)
        {
            return null;
        }

        string name = NameOf(type);
        DikeWorkflowBlocksAttribute[] namesakes =
            [.. type.Assembly.GetCustomAttributes<DikeWorkflowBlocksAttribute>().Where(listed => listed.Method == name)];
        if (namesakes.Length == 0)
        {
            return null;
        }

        bool mayAwaitInFinally = Array.Exists(fields, field => field.FieldType == typeof(object) && field.Name.StartsWith('<'));
        string[] guessed =
        [
            .. from listed in namesakes
               where mayAwaitInFinally || !listed.Guessed.Contains(BlockLists.InFinally, StringComparison.Ordinal)
               select listed.Guessed,
        ];
        return new BlockTable(state, BlockLists.Narrow(namesakes.Select(listed => listed.Checked ?? listed.Guessed), mayAwaitInFinally), guessed);
    }

    private static string NameOf(Type stateMachine)
    {
        Stack<string> owners = [];
        string? space = null;
        for (Type? outer = stateMachine.DeclaringType; outer is not null; outer = outer.DeclaringType)
        {
            // Under Native AOT, a type that is nested twice has no namespace.
            space = outer.Namespace;
            owners.Push(outer.Name);
        }

        return BlockLists.NameOf(space, owners, stateMachine.Name);
    }

    private static class Cache<[DynamicallyAccessedMembers(Fields)] TStateMachine>
    {
        public static readonly BlockTable? Table = Find(typeof(TStateMachine));
    }
}
