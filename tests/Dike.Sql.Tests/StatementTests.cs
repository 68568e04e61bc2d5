using Dike.Cli;
using Dike.Sql.Engine;
using Dike.Sql.Statements;

namespace Dike.Sql.Tests;

[Collection<SharedShop>]
public sealed class StatementTests(ShopNode shop)
{
    private readonly OneNode _node = shop.Node;

    [Theory]
    [InlineData("update Product set price = 0")]
    [InlineData("/* select */ delete from Product")]
    [InlineData("with x as (select 1) insert into Account select 'a', 1")]
    [InlineData("select 1; drop table Product")]
    [InlineData("explain analyze delete from Product")]
    [InlineData("create table t as select 1")]
    [InlineData("copy Product to 'products.csv'")]
    [InlineData("attach 'other.db'")]
    [InlineData("install httpfs")]
    [InlineData("load httpfs")]
    [InlineData("set enable_external_access = true")]
    [InlineData("pragma enable_profiling")]
    [InlineData("from enable_logging(storage = 'stdout')")]
    [InlineData("select (from system.main.\"QUERY\"('from checkpoint()'))")]
    [InlineData("from read_csv('products.csv')")]
    public async Task Statement_ThatDoesMoreThanRead_IsRefusedBeforeAnyCopy(string statement)
    {
        ToolRun run = await _node.SqlAsync(statement);

        run.Fails("dike sql only reads");
        Assert.StartsWith("dike sql only reads", run.Error, StringComparison.Ordinal);
        Assert.Empty(run.Output);
    }

    /// <summary>These hold even if a statement got past <see cref="Statement"/>.</summary>
    [Fact]
    public void Database_LoadsNoExtension_AndKeepsItsSettingsAndItsFolder()
    {
        using var folder = new PrivateFolder();
        using var database = new Database(folder.Path, 128 << 20);
        File.WriteAllText(_node.PathOf("outside.csv"), "a\n1\n");
        string settings = "";

        database.Read(
            "select concat_ws(' ', current_setting('autoinstall_known_extensions'), current_setting('autoload_known_extensions'))",
            (columns, _) => settings = columns[0].GetText(0));

        Assert.Equal("false false", settings);
        Assert.Contains("not in the catalog", Fault("select st_point(1, 2)"), StringComparison.Ordinal);
        Assert.Contains("disabled", Fault("load httpfs"), StringComparison.Ordinal);
        Assert.Contains("locked", Fault("set autoload_known_extensions = true"), StringComparison.Ordinal);
        Assert.Contains("disabled", Fault($"from {SqlText.Literal(_node.PathOf("outside.csv"))}"), StringComparison.Ordinal);
        Assert.Contains("only reads", Assert.Throws<SqlException>(() => database.Describe("create table t (a int)")).Message);

        string Fault(string sql) => Assert.Throws<SqlException>(() => database.Execute(sql)).Message;
    }

    [Theory]
    [InlineData("select 'é😀',\n  'é' frm x y", "Parser Error: syntax error at or near \"x\"\n\nLINE 2:   'é' frm x y\n                  ^\n")]
    [InlineData("select 'é', prize from Product", "\"price\"\n\nLINE 1: select 'é', prize from Product\n                    ^\n")]
    [InlineData("select 'é''', key::int from Product", "\n\nLINE 1: select 'é''', key::int from Product\n                         ^\n")]
    [InlineData("from Prodcut", "Did you mean \"Product\"?\n\nLINE 1: from Prodcut\n             ^\n")]
    [InlineData("select sum(n) from (select 9e9::decimal(38, 28) n from range(3))", "Round a factor first")]
    [InlineData("select * from order", "If you mean the table Order, write it as \"Order\".")]
    [InlineData("select 1; select 2", "Give one statement.")]
    [InlineData("select $1", "has a parameter")]
    [InlineData(" /* nothing */ ", "The statement is empty.")]
    public async Task Mistake_GetsDuckDbsMessage_WithItsPosition(string statement, string expected) =>
        (await _node.SqlAsync(statement)).Fails(expected);

    [Theory]
    [InlineData("Parquet needs a file", "select 1", "--format", "parquet")]
    [InlineData("--decimal comma is only for CSV", "select 1", "--decimal", "comma")]
    [InlineData("does not end in .csv", "select 1", "-o", "out.xlsx")]
    [InlineData("--output takes the result of one statement", "-o", "out.csv")]
    [InlineData("must be a new file", "select 1", "-o", ".", "--format", "csv")]
    [InlineData("Give either --backup or --node", "select 1", "--backup", ".")]
    [InlineData("is not a file, a folder", "select 1", "--backup", "missing.dikebak")]
    [InlineData("--erased-in needs --backup", "select 1", "--erased-in", ".")]
    [InlineData("expected a size of 128MiB", "select 1", "--memory", "1MiB")]
    [InlineData("there is no ring 'Nope'", "select 1", "--ring", "Nope")]
    [InlineData("There is no option '--fromat'", "--fromat")]
    public async Task Options_ThatAreWrong_AreRefused(string expected, params string[] arguments) =>
        (await _node.ToolAsync(["sql", .. arguments])).Fails(expected, ExitCode.WrongUsage);

    [Theory]
    [InlineData("select 1; select\n2;", "select 1;|select\n2;")]
    [InlineData("select ';', \";\", e'\\';', 'a\\'; x;", "select ';', \";\", e'\\';', 'a\\';|x;")]
    [InlineData("select -- a;\n/* b; /* c; */ d; */ $$;$$, $t$;$$;$t$;", "select -- a;\n/* b; /* c; */ d; */ $$;$$, $t$;$$;$t$;")]
    [InlineData("select 'a;\nb;", "")]
    public void Buffer_CutsOnlyAtSemicolonsOutsideQuotesAndComments(string text, string expected) =>
        Assert.Equal(expected, string.Join('|', text.Split('\n').SelectMany(new StatementBuffer().Add)));
}
