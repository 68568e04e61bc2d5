using System.Reflection;
using Dike.Node;

namespace Dike.Release;

/// <summary>The two halves of the machines' revisions, as this build makes them.</summary>
internal static class BuildTexts
{
    public static string CodeHashes => string.Concat(
        HashesOf<Account>(), HashesOf<Wallet>(), HashesOf<Shop>(),
        HashesOf<Till>(), HashesOf<FormerTill>(), HashesOf<Fare>(), HashesOf<FormerFare>());

    public static string Schemas => SchemasOf(new StateMachineCollection().Add<Account>().Add<Wallet>().Add<Shop>().Add<Till>().Add<Fare>());

    public static string FormerSchemas => SchemasOf(new StateMachineCollection().Add<FormerTill>().Add<FormerFare>());

    public static string HashesOf<T>()
        where T : class, IStateMachine<T> => $"# {typeof(T).Name}\n{T.CodeHashes.TrimEnd('\n')}\n";

    public static string SchemasOf(StateMachineCollection machines) =>
        (string)typeof(StateMachineCollection).GetProperty(nameof(Schemas), BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(machines)!;
}
