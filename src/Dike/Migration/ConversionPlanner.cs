using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>Plans the conversion between two layouts once, so that a value costs no lookup by name and unchanged parts are copied.</summary>
internal sealed class ConversionPlanner(MachineSchema source, MachineSchema target, bool isLenient)
{
    private readonly Dictionary<(Layout, Layout), Conversion> _objects = [];
    private readonly HashSet<Conversion> _all = [];
    private int _depth;

    public MachineSchema From => source;

    public MachineSchema To => target;

    /// <summary>Whether members that the target lacks are dropped.</summary>
    public bool IsLenient => isLenient;

    /// <summary>Whether both builds may have contract files, in which a rename keeps the id.</summary>
    public bool TrustsIds => source.IsRecorded != false && target.IsRecorded != false;

    /// <summary>Whether some type in the completed plan has no conversion at all.</summary>
    public bool HasRefusal => _all.Any(conversion => conversion.Refusal is not null);

    /// <summary>Those of all conversions, after <see cref="Complete"/>.</summary>
    public IEnumerable<string> Obstacles => _all.Select(one => one.Obstacle).OfType<string>().Distinct().Order(StringComparer.Ordinal);

    /// <summary>Writes null as <paramref name="targetNull"/>, or refuses it if that is empty.</summary>
    public static Conversion AroundNull(Layout from, byte[] targetNull, Rewrite notNull, Site site) => Conversion.Of((value, output) =>
    {
        if (!value.SequenceEqual(from.Null))
        {
            notNull(value, output);
            return;
        }

        output.AddRange(
            targetNull.Length > 0 ? targetNull : throw new MigrationException(site.Refusal("holds null, which this build does not allow")));
    });

    /// <summary>Whether the target declares that a stored member is deleted.</summary>
    public bool IsRemoved(Layout from, Layout to, LayoutMember member) => Removes(target, from, member) || Removes(target, to, member);

    /// <summary>Whether the source declares that it has deleted a member of the target.</summary>
    public bool WasRemoved(Layout from, Layout to, LayoutMember member) => Removes(source, from, member) || Removes(source, to, member);

    public Conversion Plan(Layout from, Layout to, Site site)
    {
        if (_objects.TryGetValue((from, to), out Conversion? conversion))
        {
            return conversion;
        }

        // Known before its parts, which may have its type. Other types are planned for each site, which their refusals name.
        conversion = new Conversion();
        if (from.HasMembers || from.HasHeader)
        {
            _objects.Add((from, to), conversion);
        }

        Conversion planned = ++_depth > WireType.MaxDepth ? Retyped(from, to, site) : PlanNullable(from, to, site);
        _depth--;
        conversion.Rewrite = planned.Rewrite;
        conversion.Parts.Add(planned);
        _all.Add(conversion);
        return conversion;
    }

    /// <summary>Marks every conversion that has a changing part as changing.</summary>
    public void Complete()
    {
        var pending = new Stack<Conversion>(_all);
        while (pending.TryPop(out Conversion? next))
        {
            next.Parts.FindAll(_all.Add).ForEach(pending.Push);
        }

        while (_all.Where(one => !one.Changes && one.Parts.Exists(part => part.Changes)).ToList() is { Count: > 0 } changing)
        {
            changing.ForEach(one => one.Changes = true);
        }
    }

    private static bool Removes(MachineSchema schema, Layout owner, LayoutMember member) => schema.Notes(SchemaNote.Removed).Any(name =>
        name == SchemaNote.MemberOf(owner.Label, member.Name) || (owner.Type[0] == '{' && SchemaNote.Names(name, owner.Type, member.Name)));

    private static Conversion Retyped(Layout from, Layout to, Site site) =>
        Conversion.Refusing(site.Refusal($"changes from {Site.Spell(from.Type)} to {Site.Spell(to.Type)}"));

    private static bool MovesGenericNames(Layout from, Layout to) => from.GenericNames.Length > 0 && to.GenericNames.Length > 0
        && from.GenericNames.Zip(to.GenericNames).Count(pair => !pair.First.Equals(pair.Second, StringComparison.OrdinalIgnoreCase)) > 1;

    private Conversion PlanNullable(Layout from, Layout to, Site site)
    {
        (bool was, bool now) = (from.Form == LayoutForm.Nullable, to.Form == LayoutForm.Nullable);
        Conversion inner = was || now
            ? Plan(was ? from.Parts[0] : from, now ? to.Parts[0] : to, site)
            : PlanValue(from, to, site) ?? Retyped(from, to, site);
        Rewrite rewrite = !was && !now ? inner.Run : (value, output) =>
        {
            if (now)
            {
                output.Add(1);
            }

            inner.Run(was ? value[1..] : value, output);
        };
        Conversion outer = from.Null.IsEmpty ? Conversion.Of(rewrite) : AroundNull(from, to.Null.ToArray(), rewrite, site);
        outer.Changes = was != now || (!from.Null.IsEmpty && !from.Null.SequenceEqual(to.Null));
        outer.Parts.Add(inner);
        return outer;
    }

    private Conversion? PlanValue(Layout from, Layout to, Site site) => (from.Form, to.Form) switch
    {
        (LayoutForm.Opaque, LayoutForm.Opaque) or (LayoutForm.Scalar, LayoutForm.Scalar) when from.Type == to.Type => new(),
        (LayoutForm.Scalar, LayoutForm.Scalar) => Numbers.Plan(from.Kind, to.Kind, site),
        (LayoutForm.Enum, LayoutForm.Enum) => EnumConversion.Plan(from, to, site, this),
        (LayoutForm.Collection, LayoutForm.Collection) => CollectionConversion.Plan(from, to, site, this),
        _ when MovesGenericNames(from, to) => Conversion.Refusing(
            $"{site.Name} has renamed or moved tuple elements in a type argument of {to.Label}. Keep their order, and rename one per deploy."),
        (LayoutForm.Union, _) => to.HasHeader ? CaseConversion.Plan(from, to, new(), site, this) : null,
        _ when from.Cases.Length > 0 => CaseConversion.Plan(from, to, PlanMembers(from, to, site) ?? Retyped(from, to, site), site, this),
        _ => PlanMembers(from, to, site),
    };

    private Conversion? PlanMembers(Layout from, Layout to, Site site) =>
        from.HasMembers && to.HasMembers ? MemberConversion.Plan(from, to, site, this) : null;
}
