using System.Reflection;

namespace Dike.Release.Tests;

/// <summary>
/// Finds the breaks that PublicApiAnalyzers does not see. Each line of released-types.txt says what a type offers to users' code, which must
/// remain, or what it requires of that code, which must not grow.
/// </summary>
public sealed class ReleasedTypesTests
{
    private const BindingFlags Members = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private static readonly string[] Packages =
    [
        "Dike", "Dike.AspNetCore", "Dike.Backup.S3", "Dike.Node", "Dike.OpenApi", "Dike.Paxos",
        "Dike.Storage", "Dike.Storage.Lmdb", "Dike.Storage.RocksDb", "Dike.Testing",
    ];

    private static readonly Type[] Types = [.. Packages.SelectMany(name => Assembly.Load(name).GetExportedTypes())];
    private static readonly string[] Released = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Data", "released-types.txt"));

    [Fact]
    public void ReleasedTypes_KindAndBaseTypes_Remain()
    {
        if (Environment.GetEnvironmentVariable("DIKE_RECORD_RELEASE") is { Length: > 0 } path)
        {
            File.WriteAllLines(path, Types.SelectMany(type => Offers(type).Concat(Requirements(type))).Order(StringComparer.Ordinal));
        }

        string[] lost = [.. Released.Where(line => line.Split(' ')[1] == "is").Except(Types.SelectMany(Offers))];

        Assert.NotEmpty(Released);
        Assert.True(lost.Length == 0, $"Code written against the release relies on these:\n{string.Join('\n', lost)}");
    }

    [Fact]
    public void ReleasedTypes_AbstractMembers_AreNotAdded()
    {
        HashSet<string> names = [.. Released.Select(line => line.Split(' ')[0])];

        string[] added = [.. Types.Where(type => names.Contains(type.FullName!)).SelectMany(Requirements).Except(Released)];

        Assert.True(added.Length == 0, $"Users' implementations lack these members. Give each a default body:\n{string.Join('\n', added)}");
    }

    private static IEnumerable<string> Offers(Type type)
    {
        List<string> offers = [type.IsInterface ? "interface" : type.IsByRefLike ? "ref struct" : type.IsValueType ? "struct" : "class"];
        if (type is { IsClass: true, IsSealed: false })
        {
            offers.Add("unsealed");
        }

        for (Type? parent = type.BaseType; parent is not null && parent != typeof(object) && parent != typeof(ValueType); parent = parent.BaseType)
        {
            offers.Add(parent.ToString());
        }

        offers.AddRange(type.GetInterfaces().Except(type.BaseType?.GetInterfaces() ?? []).Where(one => one.IsVisible).Select(one => one.ToString()));
        return offers.Select(offer => $"{type.FullName} is {offer}");
    }

    private static IEnumerable<string> Requirements(Type type) =>
        from owner in type.IsInterface ? type.GetInterfaces().Append(type) : [type]
        from method in owner.GetMethods(Members)
        where method.IsAbstract
        select $"{type.FullName} requires {method}";
}
