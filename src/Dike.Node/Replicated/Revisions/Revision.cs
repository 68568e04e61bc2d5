using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Dike.Compatibility;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The code and the data layout of one build of a machine. Equal revisions are one object, which thousands of groups share.</summary>
internal sealed class Revision
{
    private static readonly ConcurrentDictionary<(string Code, string Schema), Revision> Known = [];

    private readonly string _code;

    private Revision(string code, string schema)
    {
        (_code, Schema) = (code, schema);
        Id = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(code + schema));
        Parts = code.Split('\n', StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);
        Sheet = new ContractSet(schema).Sheets.ToArray() is [{ Head: not null } sheet]
            ? sheet
            : throw new InvalidFrameException("a revision does not have the contract of one machine");
        IsStrict = SchemaNote.AllIn(schema, sheet.Machine).Any(note => note.Kind == SchemaNote.Format);
    }

    public ulong Id { get; }

    /// <summary>The lines of <see cref="MachineType.Code"/>.</summary>
    public FrozenSet<string> Parts { get; }

    /// <summary>See <see cref="StateMigration.SchemaOf"/>.</summary>
    public string Schema { get; }

    public ContractSheet Sheet { get; }

    /// <summary>See <see cref="SchemaNote.Format"/>.</summary>
    public bool IsStrict { get; }

    /// <summary>
    /// False for a build whose generator wrote no hashes, which releases up to 0.5 ran. Its only part stands for its whole assembly,
    /// whereas each command and each member of a hashed machine has a part.
    /// </summary>
    public bool HasCodeHashes => Parts.Count > 1;

    public int Version => field > 0 ? field : field = (int)Sheet.Head!.Version;

    public static Revision Of(string code, string schema) => Known.GetOrAdd((code, schema), static key => new Revision(key.Code, key.Schema));

    /// <exception cref="InvalidFrameException">The bytes are no revision.</exception>
    public static Revision Read(ref WireReader reader) => Of(reader.String(int.MaxValue), reader.String(int.MaxValue));

    /// <summary>Whether this is that revision, or what its unchanged machine has become by an upgrade from release 0.3.</summary>
    public bool Continues(Revision other) => this == other || (IsStrict && !other.IsStrict && _code == other._code
        && Sheet.ToString() == other.Sheet.ToString() && NotesOf(other).IsSubsetOf(NotesOf(this)));

    public void Write(WireWriter writer)
    {
        writer.String(_code);
        writer.String(Schema);
    }

    public override string ToString() => Id.ToString("x16", CultureInfo.InvariantCulture);

    private static HashSet<SchemaNote> NotesOf(Revision revision) => [.. SchemaNote.AllIn(revision.Schema, revision.Sheet.Machine)];
}
