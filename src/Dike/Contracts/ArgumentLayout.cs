using System.Buffers.Binary;
using Dike.Compatibility;

namespace Dike;

/// <summary>Whether bytes are arguments that a build can read.</summary>
internal enum Fit
{
    Yes,
    No,

    /// <summary>They are, up to a value that its type's own code writes: nobody else knows where that ends.</summary>
    Unknown,
}

/// <summary>
/// Walks the arguments of a method as a contract describes them, without making anything of them. So a leader knows before a command gets a slot whether another build will be able to
/// read it. Looks at lengths, counts and tags, not at values. Never changed once it is made.
/// </summary>
internal sealed class ArgumentLayout
{
    private const byte NullHeader = 255;
    private const byte WideTag = 250;

    private readonly ContractSheet _sheet;
    private readonly Dictionary<string, Node> _nodes = new(StringComparer.Ordinal);
    private readonly (Node Node, bool TakesNull, bool MayBeAbsent)[] _parameters;

    public ArgumentLayout(ContractSheet sheet, ContractLine method)
    {
        _sheet = sheet;
        _parameters = [.. method.Parameters.Select(parameter => (NodeOf(parameter.BareType, 0), parameter.TakesNull, parameter.Absent is not null))];
    }

    private enum Form
    {
        Opaque,
        Fixed,
        Text,
        Items,
        Members,
        Nullable,
        Class,
        Union,
    }

    public Fit Check(ReadOnlySpan<byte> arguments)
    {
        foreach ((Node node, bool takesNull, bool mayBeAbsent) in _parameters)
        {
            if (arguments.IsEmpty && mayBeAbsent)
            {
                return Fit.Yes;
            }

            if (Skip(node, ref arguments, takesNull, 0) is not Fit.Yes and var fit)
            {
                return fit;
            }
        }

        return arguments.IsEmpty ? Fit.Yes : Fit.No;
    }

    private static Fit Skip(Node node, ref ReadOnlySpan<byte> rest, bool takesNull, int depth) => (depth > WireType.MaxDepth ? Form.Opaque : node.Form) switch
    {
        Form.Opaque => Fit.Unknown,
        Form.Fixed => Take(ref rest, node.Size),
        Form.Members => SkipAll(node.Parts, ref rest, depth),
        Form.Text or Form.Items => SkipCounted(node, ref rest, takesNull, depth),
        Form.Nullable or Form.Class or Form.Union => rest.IsEmpty ? Fit.No : SkipHeaded(node, ref rest, takesNull, depth),
    };

    private static Fit SkipCounted(Node node, ref ReadOnlySpan<byte> rest, bool takesNull, int depth)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(rest, out int count))
        {
            return Fit.No;
        }

        rest = rest[sizeof(int)..];
        if (count == -1)
        {
            return takesNull ? Fit.Yes : Fit.No;
        }

        if (node.Form == Form.Text)
        {
            return Take(ref rest, count < 0 ? sizeof(char) * (long)~count : count);
        }

        if (node.Parts is [{ Form: Form.Fixed } item])
        {
            return Take(ref rest, (long)count * item.Size);
        }

        Fit fit = count < 0 || count > rest.Length ? Fit.No : Fit.Yes;
        for (; fit == Fit.Yes && count > 0; count--)
        {
            fit = SkipAll(node.Parts, ref rest, depth);
        }

        return fit;
    }

    private static Fit SkipHeaded(Node node, ref ReadOnlySpan<byte> rest, bool takesNull, int depth)
    {
        int header = rest[0];
        rest = rest[1..];
        if (header == NullHeader && node.Form != Form.Nullable)
        {
            return takesNull ? Fit.Yes : Fit.No;
        }

        node = header == WideTag ? node.Subclasses ?? node : node;
        if (node.Form != Form.Union)
        {
            return header >= node.Required && header <= node.Parts.Length ? SkipAll(node.Parts.AsSpan(0, header), ref rest, depth) : Fit.No;
        }

        if (header == WideTag && BinaryPrimitives.TryReadUInt16LittleEndian(rest, out ushort tag))
        {
            header = tag;
            rest = rest[sizeof(ushort)..];
        }

        return Array.IndexOf(node.Tags, header) is >= 0 and int index ? SkipAll(node.Parts.AsSpan(index, 1), ref rest, depth) : Fit.No;
    }

    private static Fit SkipAll(scoped ReadOnlySpan<Node> parts, ref ReadOnlySpan<byte> rest, int depth)
    {
        Fit fit = Fit.Yes;
        for (int index = 0; fit == Fit.Yes && index < parts.Length; index++)
        {
            fit = Skip(parts[index], ref rest, takesNull: true, depth + 1);
        }

        return fit;
    }

    private static Fit Take(ref ReadOnlySpan<byte> rest, long bytes)
    {
        if (bytes < 0 || bytes > rest.Length)
        {
            return Fit.No;
        }

        rest = rest[(int)bytes..];
        return Fit.Yes;
    }

    private Node NodeOf(string text, int depth)
    {
        if (_nodes.TryGetValue(text, out Node? node))
        {
            return node;
        }

        // Known before its parts are, which may be of its type.
        _nodes.Add(text, node = new Node());
        if (depth > WireType.MaxDepth)
        {
            return node;
        }

        var type = WireType.Parse(text);
        IReadOnlyList<ContractPart> members = type.IsOfUser ? _sheet.MembersOf(text) : [];
        string form = type.IsOfUser ? _sheet.Find(LineKind.Type, text)?.Fields[0].Split(' ')[^1] ?? "" : type.Name;
        node.Parts = [.. type.Arguments.Concat(members.Select(member => member.Type)).Select(part => NodeOf(part, depth + 1))];
        node.Required = members.Count(member => member.Absent is null);
        node.Tags = [.. members.Select(member => member.Id)];
        node.Subclasses = form == "class" && NodeOf(WireType.SubclassesOf(text), depth + 1) is { Form: Form.Union } union ? union : null;
        node.Size = WireType.SizeOf(form) ?? 0;
        node.Form = form switch
        {
            _ when node.Size > 0 => WireType.HasLength(form) ? Form.Text : Form.Fixed,
            "class" => Form.Class,
            _ when node.Parts.Length == 0 => Form.Opaque,
            "list" or "stack" or "memory" or "set" or "map" or "ordered" or "heap" => Form.Items,
            "tuple" or "struct" => Form.Members,
            "nullable" => Form.Nullable,
            "union" => Form.Union,
            _ => Form.Opaque,
        };
        return node;
    }

    private sealed class Node
    {
        public Form Form { get; set; }

        public Node? Subclasses { get; set; }

        public int Size { get; set; }

        public Node[] Parts { get; set; } = [];

        /// <summary>How many of the parts are always there.</summary>
        public int Required { get; set; }

        public decimal[] Tags { get; set; } = [];
    }
}
