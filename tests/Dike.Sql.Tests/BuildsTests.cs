using Dike.Backup;
using Dike.Migration;
using Dike.Sql.Columns;
using Dike.Sql.Engine;
using Dike.Sql.Tables;

namespace Dike.Sql.Tests;

/// <summary>States after and during deploys.</summary>
public sealed class BuildsTests
{
    private static readonly Layout Byte = new(LayoutForm.Scalar, "Byte", "Byte");

    [Fact]
    public void AppendedMember_ThatIsNotStored_HasItsInitialValue_NotNull()
    {
        LayoutMember first = new("a", 1, "", Byte);
        LayoutMember known = new("b", 2, "", Byte) { IsAppended = true, FindInitial = () => InitialValue.Of([7]) };
        LayoutMember record = new("r", 1, "", new Layout(LayoutForm.Class, "{R}", "") { Members = [first, known] });
        LayoutMember unknown = new("c", 3, "", Byte) { IsAppended = true };
        byte[][] states = [[1, 5], [2, 5, 6, 8, 9], [Layout.NullHeader]];
        using var folder = new PrivateFolder();
        using var database = new Database(folder.Path, 128 << 20);
        RowColumns columns = ColumnsOf(new Layout(LayoutForm.State, "", "") { Members = [record, known, unknown] });

        Assert.Throws<ColumnRefusedException>(() => Load(database, columns, states));
        Load(database, columns, states);

        string rows = "";
        database.Read("select list((r.a, r.b, b))::varchar from t", (values, _) => rows = values[0].GetText(0));
        Assert.Equal("[(5, 7, 7), (5, 6, 8), (NULL, NULL, 7)]", rows);
        Assert.Contains("c has its initial value, which only your code knows", columns.All[^1].Fault, StringComparison.Ordinal);
    }

    [Fact]
    public void State_WithMoreBytesThanItsContract_IsRefused()
    {
        using var folder = new PrivateFolder();
        using var database = new Database(folder.Path, 128 << 20);
        RowColumns columns = ColumnsOf(RowBytes.LayoutOf(("a", Byte)));

        Assert.Contains("key 'k' is not as its contract", Assert.Throws<InvalidDataException>(() => Load(database, columns, [[1, 2]])).Message);
    }

    [Fact]
    public async Task Ring_WhosePartitionsHaveDifferentStates_IsRefused_ButNotForOtherEdits()
    {
        await using OneNode node = await OneNode.StartAsync(machines => machines.Add<Account>(machine => machine.Partitions = 2));
        await node.Client.Account("a").AddAsync(1, TestContext.Current.CancellationToken);
        await using FileStream file = File.OpenRead(await node.BackUpAsync("a.dikebak"));
        BackupManifest manifest = (await Copy.OpenAsync(file, TestContext.Current.CancellationToken)).Manifest;

        Assert.Equal("_balance", Assert.Single(new RingRows(Deploying("amount", "cents"), "Account").Layout.Members).Name);
        Assert.Contains("different builds", Assert.Throws<InvalidDataException>(() => new RingRows(Deploying("Int64", "Double"), "Account")).Message);

        BackupManifest Deploying(string before, string after)
        {
            (NodeBuild build, ManifestRing ring) = (manifest.Builds[0], manifest.Rings[0]);
            Assert.Contains(before, build.Contracts, StringComparison.Ordinal);
            return manifest with
            {
                Builds = [build, build with { Node = "b", Contracts = build.Contracts.Replace(before, after, StringComparison.Ordinal) }],
                Rings = [ring with { Partitions = [ring.Partitions[0], ring.Partitions[1] with { Node = "b" }] }],
            };
        }
    }

    private static RowColumns ColumnsOf(Layout state) => new("T", state, _ => false, new ColumnPlanner(null, []));

    private static void Load(Database database, RowColumns columns, byte[][] states)
    {
        string fields = SqlText.Fields(columns.All.Where(column => column.Fault is null).Select(column => (column.Name, column.Type)));
        database.Execute($"create or replace table t ({fields})");
        using var appender = new TableAppender(database, "main", "t");
        foreach (byte[] state in states)
        {
            columns.Write("k"u8, state, appender.Columns, appender.Row);
            appender.EndRow(state.Length);
        }

        appender.Flush();
    }
}
