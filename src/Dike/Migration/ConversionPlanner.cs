using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>Plans the conversion between two layouts once, so that a value costs no lookup by name and unchanged parts are copied.</summary>
internal sealed class ConversionPlanner(MachineSchema source, MachineSchema target)
{
    private readonly Dictionary<(Layout, Layout, string Claims), Conversion> _objects = [];
    private readonly HashSet<Conversion> _all = [];
    private int _depth;

    public MachineSchema From => source;

    public MachineSchema To => target;

    /// <summary>Whether members that the target lacks are dropped.</summary>
    public bool IsLenient { get; init; }

    /// <summary>Whether it converts arguments or a result.</summary>
    public bool IsCall { get; init; }

    /// <summary>Whether it makes no guess. With a schema of an earlier release, it converts as that release did.</summary>
    public bool IsStrict => source.IsStrict && target.IsStrict;

    /// <summary>The builds whose migration methods the plan runs.</summary>
    public HashSet<MachineSchema> Runners { get; } = [];

    /// <summary>Why the plan lacks a reverse method, or null.</summary>
    public string? Irreversible { get; set; }

    /// <summary>Why the target would misread data from before the source, such as an older backup. Only the source knows of that form.</summary>
    public List<string> Lapses { get; } = [];

    /// <summary>Whether both builds may have contract files, in which a rename keeps the id. So does a file that was recorded anew.</summary>
    public bool TrustsIds => !IsStrict && source.IsRecorded != false && target.IsRecorded != false;

    /// <summary>Whether some type in the completed plan has no conversion at all.</summary>
    public bool HasRefusal => _all.Any(conversion => conversion.Refusal is not null);

    /// <summary>Those of all conversions, after <see cref="Complete"/>.</summary>
    public string[] Gather(Func<Conversion, string?> text) => [.. _all.Select(text).OfType<string>().Distinct().Order(StringComparer.Ordinal)];

    /// <inheritdoc cref="Gather"/>
    public string[] GatherAll(Func<Conversion, string[]> texts) => [.. _all.SelectMany(texts).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Whether a change of a number's type may be a change of its unit. Earlier releases had no way to say so of a call.</summary>
    public bool DoubtsUnit(string from, string to, bool crossesIntegers) => (IsStrict && crossesIntegers)
        || ((IsStrict || IsCall) && (Retypes(target, source, from, to) || Retypes(source, target, to, from)));

    /// <summary>Whether a member of the target takes a value of an earlier type without a method and without a refusal.</summary>
    public bool IsSilent(Layout earlier, LayoutMember member)
    {
        var trial = new ConversionPlanner(target, target);
        trial.Plan(earlier, member.Layout, new Site("", "").WithClaims(member with { Claims = [] }, member));
        trial.Complete();
        return trial.Gather(one => one.Obstacle) is [];
    }

    /// <summary>Writes null as <paramref name="targetNull"/>, or refuses it if that is empty.</summary>
    public static Conversion AroundNull(Layout from, byte[] targetNull, Rewrite notNull, Site site)
    {
        string? refusal = targetNull.Length > 0 ? null : site.Refusal("holds null, which this build does not allow");
        var conversion = Conversion.Of((value, output) =>
        {
            if (!value.SequenceEqual(from.Null))
            {
                notNull(value, output);
                return;
            }

            output.AddRange(refusal is null ? targetNull : throw new MigrationException(refusal));
        });
        conversion.Limit = refusal;
        return conversion;
    }

    /// <summary>Whether the target declares that a stored member is deleted.</summary>
    public bool IsRemoved(Layout from, Layout to, LayoutMember member) => Removes(target, from, member) || Removes(target, to, member);

    /// <summary>Whether the source declares that it has deleted a member of the target.</summary>
    public bool WasRemoved(Layout from, Layout to, LayoutMember member) => Removes(source, from, member) || Removes(source, to, member);

    /// <summary>Plans what a migration method takes. Its types only copy earlier ones, so they have no history to keep.</summary>
    public Conversion ForMethod(Func<Conversion> plan)
    {
        int known = Lapses.Count;
        Conversion conversion = plan();
        Lapses.RemoveRange(known, Lapses.Count - known);
        return conversion;
    }

    public Conversion Plan(Layout from, Layout to, Site site)
    {
        if (from == to)
        {
            return new();
        }

        if (_objects.TryGetValue((from, to, site.Claims), out Conversion? conversion))
        {
            return conversion;
        }

        // Known before its parts, which may have its type. Other types are planned for each site, which their refusals name.
        conversion = new Conversion();
        if (from.HasMembers || from.HasHeader)
        {
            _objects.Add((from, to, site.Claims), conversion);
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

    /// <summary>Whether only one of two builds has a method that converts between two types of numbers.</summary>
    private static bool Retypes(MachineSchema one, MachineSchema other, string from, string to) =>
        one.Notes(SchemaNote.Retypes).Except(other.Notes(SchemaNote.Retypes)).Any(note => note.Split(' ')[0] == $"{from}>{to}");

    private static Conversion Retyped(Layout from, Layout to, Site site) =>
        Conversion.Refusing(site.Refusal($"changes from {Site.Spell(from.Type)} to {Site.Spell(to.Type)}"));

    private bool MovesGenericNames(Layout from, Layout to, Site site) => from.GenericNames.Zip(to.GenericNames).Count(pair =>
        !pair.First.Equals(pair.Second, StringComparison.OrdinalIgnoreCase) && !site.Links(pair.First, pair.Second)) > (IsStrict ? 0 : 1);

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
        if (inner.Refusal is not null)
        {
            // The refusal of every value says all that a forecast needs.
            outer.Limit = null;
        }

        outer.Parts.Add(inner);
        return outer;
    }

    private Conversion? PlanValue(Layout from, Layout to, Site site) => (from.Form, to.Form) switch
    {
        (LayoutForm.Opaque, LayoutForm.Opaque) or (LayoutForm.Scalar, LayoutForm.Scalar) when from.Type == to.Type => new(),
        (LayoutForm.Scalar, LayoutForm.Scalar) => Numbers.Plan(from.Kind, to.Kind, site, this),
        (LayoutForm.Enum, LayoutForm.Enum) => EnumConversion.Plan(from, to, site, this),
        (LayoutForm.Collection, LayoutForm.Collection) => CollectionConversion.Plan(from, to, site, this),
        _ when MovesGenericNames(from, to, site) => Conversion.Refusing(
            $"{site.Name} has renamed or moved tuple elements in a type argument of {to.Label}. Keep their order, "
            + "and declare each rename with [RenamedFrom(\"Old\", Element = \"New\")]."),
        (LayoutForm.Union, _) => to.HasHeader ? CaseConversion.Plan(from, to, new(), site, this) : null,
        _ when from.Cases.Length > 0 => CaseConversion.Plan(from, to, PlanMembers(from, to, site) ?? Retyped(from, to, site), site, this),
        _ => PlanMembers(from, to, site),
    };

    private Conversion? PlanMembers(Layout from, Layout to, Site site) =>
        from.HasMembers && to.HasMembers ? MemberConversion.Plan(from, to, site, this) : null;
}
