namespace Dike.Compatibility;

/// <summary>One part of the identity of a machine's code, as the generator stores it in the assembly.</summary>
/// <param name="Name"><c>machine</c>, <c>command Pay</c> or <c>state _spent</c>.</param>
/// <param name="Hash">Of the source and the libraries that the part reaches.</param>
/// <param name="Libraries">Those libraries, each with the id of the module that was hashed. An empty id stands for unreadable code.</param>
internal sealed record CodePart(string Name, string Hash, (string Name, Guid Module)[] Libraries)
{
    /// <summary>The stored string begins with this and the machine's wire name, so tools find it without loading the assembly.</summary>
    public const string Header = "Dike.Code.1 ";

    public const string Machine = "machine";
    public const string CommandPrefix = "command ";
    public const string StatePrefix = "state ";
    public const string WorkflowPrefix = "workflow ";
    public const int HashDigits = 16;

    private static readonly HashSet<string> DikeAssemblies =
        ["Dike", "Dike.AspNetCore", "Dike.Node", "Dike.Paxos", "Dike.Storage", "Dike.Storage.Lmdb", "Dike.Testing", "MemoryPack.Core"];

    private static readonly HashSet<string> DotNetKeyTokens =
        ["B03F5F7F11D50A3A", "CC7B13FFCD2DDD51", "7CEC85D7BEA7798E", "B77A5C561934E089", "ADB9793829DDAE60"];

    /// <summary>Whether an assembly belongs to .NET or Dike. Upgrading those does not change the identity.</summary>
    public static bool IsPlatform(string assembly, byte[] keyToken) =>
        DikeAssemblies.Contains(assembly) || DotNetKeyTokens.Contains(string.Concat(BitConverter.ToString(keyToken).Split('-')));

    public static string Format(string machine, IEnumerable<CodePart> parts) => Header + machine + string.Concat(
        parts.Select(part => $"\n{part.Name}\t{part.Hash}" + string.Concat(part.Libraries.Select(one => $"\t{one.Name}/{one.Module:N}"))));

    public static (string Machine, CodePart[] Parts) Parse(string stored)
    {
        string[] lines = stored.Split('\n');
        IEnumerable<CodePart> parts =
            from line in lines.Skip(1)
            let cells = line.Split('\t')
            let libraries = cells.Skip(2).Select(cell => cell.Split('/')).Select(pair => (pair[0], Guid.Parse(pair[1])))
            select new CodePart(cells[0], cells[1], [.. libraries]);
        return (lines[0].Substring(Header.Length), [.. parts]);
    }
}
