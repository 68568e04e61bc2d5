using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Dike.Migration;

namespace Dike;

/// <summary>Finds the values of one member of an index in the exported bytes of a state, without importing it. Immutable.</summary>
internal sealed class IndexPath
{
    private static readonly Layout Number = new(LayoutForm.Scalar, "Int32", "Int32");

    private readonly List<IndexStep> _steps = [];
    private readonly ConversionPlanner? _planner;
    private readonly Conversion? _conversion;
    private Site _site;
    private Layout _stored;

    /// <param name="member">The member.</param>
    /// <param name="stored">The build that has written the states.</param>
    /// <param name="declaring">The build that declares the index. If it differs, the values are those that a migration to it gives.</param>
    /// <exception cref="MigrationException">The values of the declaring build do not follow from the stored ones.</exception>
    public IndexPath(IndexMember member, MachineSchema stored, MachineSchema declaring)
    {
        _stored = new LayoutReader(stored, declaring).State();
        _planner = stored == declaring ? null : new ConversionPlanner(stored, declaring) { IsLenient = true };
        _site = new Site(member.Path, "");
        Root = member.Name.Split('.')[0];
        Type = _planner is null ? _stored : new LayoutReader(declaring, stored).State();
        foreach (string name in member.Path.Split('.'))
        {
            Enter(name);
        }

        if (_planner is not null)
        {
            _conversion = _planner.Plan(_stored, Type, _site);
            _planner.Complete();
            Require(_planner.Gather(one => one.Obstacle) is [], "has a type that the other build cannot convert");
        }
    }

    public IReadOnlyList<IndexStep> Steps => _steps;

    /// <summary>The member of the state in which it begins.</summary>
    public string Root { get; }

    /// <summary>The scalar or enum, as the declaring build has it.</summary>
    public Layout Type { get; private set; }

    /// <summary>Passes the bytes of each value, and no bytes for null. A collection without items gives one null.</summary>
    /// <param name="state">What follows the format byte.</param>
    /// <param name="context">For <paramref name="take"/>.</param>
    /// <param name="take">Called at least once.</param>
    /// <exception cref="MigrationException">The bytes do not have the layout, or a value does not fit the declaring build's type.</exception>
    public void Visit<TContext>(ReadOnlySpan<byte> state, TContext context, Action<ReadOnlySpan<byte>, TContext> take) =>
        Visit(0, state, context, take);

    /// <summary>As <see cref="Visit{TContext}(ReadOnlySpan{byte}, TContext, Action{ReadOnlySpan{byte}, TContext})"/>, for its root's count.</summary>
    public void VisitCount<TContext>(int count, TContext context, Action<ReadOnlySpan<byte>, TContext> take)
    {
        Span<byte> stored = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(stored, count);
        Visit(1, stored, context, take);
    }

    /// <summary>For a path through the items of its root. It passes what one write has added or removed, unless that is no part of it.</summary>
    public void VisitWritten<TContext>(WrittenValue value, TContext context, Action<ReadOnlySpan<byte>, TContext> take)
    {
        if (value.Member == Root && value.Part == _steps[1].Position)
        {
            VisitItem(1, value.Export(), context, take);
        }
    }

    private static bool IsNull(Layout type, ref ReadOnlySpan<byte> value)
    {
        if (!type.Null.IsEmpty && value.StartsWith(type.Null))
        {
            return true;
        }

        value = type.Form == LayoutForm.Nullable ? value[1..] : value;
        return false;
    }

    private void Visit<TContext>(int first, ReadOnlySpan<byte> value, TContext context, Action<ReadOnlySpan<byte>, TContext> take)
    {
        for (int at = first; at < _steps.Count; at++)
        {
            if (_steps[at].Kind == IndexStepKind.Items)
            {
                VisitItems(at, value, context, take);
                return;
            }

            value = _steps[at].Find(value);
            if (IsNull(_steps[at].Type, ref value))
            {
                take([], context);
                return;
            }
        }

        value = value[.._stored.Measure(value)];
        if (_conversion is { Changes: true })
        {
            List<byte> converted = [];
            _conversion.Run(value, converted);
            value = CollectionsMarshal.AsSpan(converted);
        }

        take(value, context);
    }

    private void VisitItems<TContext>(int at, ReadOnlySpan<byte> items, TContext context, Action<ReadOnlySpan<byte>, TContext> take)
    {
        IndexStep step = _steps[at];
        int count = BinaryPrimitives.ReadInt32LittleEndian(items[..Number.Measure(items)]);
        if (count <= 0)
        {
            take([], context);
        }

        for (items = items[sizeof(int)..]; count > 0; count--)
        {
            for (int part = 0; part < step.Owner.Parts.Length; part++)
            {
                ReadOnlySpan<byte> value = items[..step.Owner.Parts[part].Measure(items)];
                items = items[value.Length..];
                if (part == step.Position)
                {
                    VisitItem(at, value, context, take);
                }
            }
        }
    }

    private void VisitItem<TContext>(int at, ReadOnlySpan<byte> item, TContext context, Action<ReadOnlySpan<byte>, TContext> take)
    {
        if (IsNull(_steps[at].Type, ref item))
        {
            take([], context);
        }
        else
        {
            Visit(at + 1, item, context, take);
        }
    }

    private void Enter(string name)
    {
        bool listsItems = name.EndsWith(IndexMember.Items, StringComparison.Ordinal);
        name = listsItems ? name[..^IndexMember.Items.Length] : name;
        int part = 0;
        if (Type.Form != LayoutForm.Collection)
        {
            EnterMember(name);
        }
        else if (listsItems)
        {
            part = name == "Values" ? 1 : 0;
        }
        else
        {
            Require(_stored.Form == LayoutForm.Collection, "is a collection in only one of the builds");
            Add(new IndexStep(IndexStepKind.Count, _stored, 0, Number), Number);
        }

        if (listsItems)
        {
            bool isAlike = _stored.Form == LayoutForm.Collection && _stored.Parts.Length == Type.Parts.Length && part < Type.Parts.Length;
            Require(isAlike, "is another kind of collection in the other build");
            Add(new IndexStep(IndexStepKind.Items, _stored, part, _stored.Parts[part]), Type.Parts[part]);
        }
    }

    private void EnterMember(string name)
    {
        int target = Array.FindIndex(Type.Members, member => member.Name == name);
        Require(target >= 0 && _stored is { HasMembers: true, Cases: [] }, "is in another kind of object in the other build");
        LayoutMember declared = Type.Members[target];
        int source = _planner is null ? target : SourceOf(target, _planner);
        if (source < 0)
        {
            // Until the migration adds the member, no command can have set it.
            Add(new IndexStep(IndexStepKind.Initial, _stored, 0, declared.Layout, declared.FindInitial()?.Bytes), declared.Layout);
            return;
        }

        LayoutMember held = _stored.Members[source];
        Add(new IndexStep(IndexStepKind.Member, _stored, source, held.Layout, held.IsAppended ? held.FindInitial()?.Bytes : null), declared.Layout);
    }

    /// <summary>The place of the stored member that a declared one continues, or -1. Migration methods run only in their own build.</summary>
    private int SourceOf(int target, ConversionPlanner planner)
    {
        LayoutMember declared = Type.Members[target];
        int[] sources = MemberPairs.Of(_stored, Type, _site, planner);
        LayoutMember? held = _stored.Members.ElementAtOrDefault(sources[target]);
        var forward = new ObjectMethods(_stored, Type, sources, isCall: false);
        var back = new ObjectMethods(Type, _stored, MemberPairs.Of(Type, _stored, _site, planner), isCall: false);
        bool isComputed = forward.Due.Any(due => due.Outputs.Contains(declared.Name)) || (held is null
            ? back.Due.Any(due => due.Method.Takes.Members.Any(input => input.Name == declared.Name))
            : back.Due.Any(due => due.Outputs.Contains(held.Name)) || MigrationMethods.Plan(held, declared, _site, planner) is not null);
        Require(!isComputed, "is converted by a migration method");
        Require(held is not null || !planner.WasRemoved(_stored, Type, declared), "is removed by the other build");
        if (held is not null)
        {
            _site = _site.WithClaims(held, declared);
        }

        return sources[target];
    }

    private void Add(IndexStep step, Layout declared)
    {
        _steps.Add(step);
        _stored = IndexStep.WithoutNull(step.Type);
        Type = IndexStep.WithoutNull(declared);
    }

    private void Require(bool holds, string problem)
    {
        if (!holds)
        {
            throw new MigrationException($"{_site.Name} {problem}");
        }
    }
}
