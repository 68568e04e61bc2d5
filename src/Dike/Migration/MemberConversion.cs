using System.Runtime.InteropServices;
using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>Converts the members of a state, a class, a struct, a tuple or an argument list.</summary>
internal sealed class MemberConversion
{
    private const int MaxOnStack = 32;

    private readonly Layout _from;
    private readonly Layout _to;
    private readonly Site _site;
    private readonly string _machine;

    /// <summary>The methods that see the whole stored object, each with the layout of its result.</summary>
    private readonly (Conversion Call, Layout Gives)[] _methods;

    /// <summary>The stored members, and then those of each method's result.</summary>
    private readonly LayoutMember[] _stored;
    private readonly InitialValue?[] _storedInitial;
    private readonly Target[] _targets;

    /// <summary>The stored members that the target lacks, and that must therefore hold no data.</summary>
    private readonly int[] _vanished;

    /// <summary>The stored members that the target lacks and lists as removed.</summary>
    private readonly int[] _removed;

    /// <summary>Why the target lacks members that a method of the stored build has taken, or null.</summary>
    private readonly string? _unreversed;

    /// <param name="from">The stored object.</param>
    /// <param name="to">The target.</param>
    /// <param name="site">Where the object is.</param>
    /// <param name="planner">Plans the members.</param>
    /// <param name="sources">See <see cref="MemberPairs.Of"/>.</param>
    /// <param name="methods">Null if the target is the parameter of such a method, which takes only what it needs.</param>
    private MemberConversion(Layout from, Layout to, Site site, ConversionPlanner planner, int[] sources, ObjectMethods? methods)
    {
        (_from, _to, _site, _machine) = (from, to, site, planner.To.Sheet.Machine);
        (ObjectMethod Method, string[] Outputs)[] due = methods?.Due ?? [];
        _methods = [.. due.Select(one => (PlanCall(one.Method, methods!, planner), one.Method.Gives))];
        _stored = [.. from.Members, .. due.SelectMany(one => one.Method.Gives.Members)];
        _storedInitial = [.. _stored.Select(member => member.FindInitial())];
        (ObjectMethod Method, string[] Outputs)[]? past = methods is null ? null : FindPast(planner);
        _targets = [.. to.Members.Zip(sources, (member, source) => FindOutput(member, due, planner) ?? PlanMember(member, source, past, planner))];
        _unreversed = Array.Find(past ?? [], one => one.Method.Takes.Members.Any(input => Added.Any(lacking => lacking.Name == input.Name)))
            .Method is { } taker ? NeedsReverse(taker, planner) : null;

        // Even a result must not drop a member that may have been renamed, because the caller would get an initial value for it.
        bool dropsAll = methods is null
            || (planner.IsLenient && _targets.All(target => target.Source >= 0 || planner.WasRemoved(from, to, target.Member)));
        int[] unused = dropsAll ? []
            : [.. Enumerable.Range(0, from.Members.Length).Except(sources).Except(due.SelectMany(one => methods!.Inputs(one.Method)))];
        _removed = Array.FindAll(unused, index => planner.IsRemoved(from, to, from.Members[index]));
        _vanished = [.. unused.Except(_removed)];
    }

    private IEnumerable<LayoutMember> Added => _targets.Where(target => target.Source < 0).Select(target => target.Member);

    /// <summary>Null if the two have no names to go by.</summary>
    public static Conversion? Plan(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        if (IsSurrogate(from) != IsSurrogate(to) || (from.Kind == "void") != (to.Kind == "void")
            || ((HasUnnamed(from) || HasUnnamed(to)) && (from.Form != to.Form || from.Members.Length != to.Members.Length)))
        {
            return null;
        }

        int[] sources = MemberPairs.Of(from, to, site, planner);
        var methods = new ObjectMethods(from, to, sources, planner.IsCall);
        planner.Lapses.AddRange(planner.IsStrict ? ObjectHistory.Lapses(from, to, sources, planner) : []);
        return methods.Refusal is { } refusal ? Conversion.Refusing(refusal) : new MemberConversion(from, to, site, planner, sources, methods).Plan();
    }

    private static bool IsSurrogate(Layout layout) => layout.Members is [{ Id: 0 }];

    private static bool HasUnnamed(Layout layout) => layout.Form == LayoutForm.Tuple && layout.Members.Any(MemberPairs.IsUnnamed);

    private Conversion Plan()
    {
        var conversion = new Conversion { Rewrite = Rewrite, Changes = !KeepsBytes() };
        conversion.Obstacle = _vanished is [] ? null : Loss([.. _vanished.Select(index => _from.Members[index])]);
        conversion.Deleted = [.. _removed.Select(index => SchemaNote.MemberOf(_from.Label, _from.Members[index].Name))];

        // An optional member that only one build has is an addition. One that is swapped for another is probably a rename.
        bool losesAlways = Added.Any() || _vanished.Any(index => _from.Form == LayoutForm.Arguments && !_from.Members[index].HasDefault);
        Target? unknown = Array.Find(_targets, one => one is { Source: < 0, Initial: null, Member: { IsAppended: false, HasDefault: false } });
        conversion.Conflict = _unreversed ?? (losesAlways ? conversion.Obstacle : null) ?? (unknown is null ? null : NoInitialValue(unknown.Member));

        // A tool cannot export a new machine, which gives every member of the state its initial value.
        conversion.Limit = unknown is null || _to.Form == LayoutForm.State ? null : NoInitialValue(unknown.Member);
        if (_to.Form is LayoutForm.Class or LayoutForm.Struct)
        {
            conversion.Added = [.. Added.Select(member => SchemaNote.MemberOf(_to.Label, member.Name))];
        }

        conversion.Parts.AddRange([.. _targets.Select(target => target.Conversion), .. _methods.Select(method => method.Call)]);
        return conversion;
    }

    private Conversion PlanCall(ObjectMethod method, ObjectMethods methods, ConversionPlanner planner) =>
        planner.ForMethod(() => new MemberConversion(_from, method.Takes, _site, planner, methods.Inputs(method), null).Plan())
            .Then(MigrationMethods.Call(method.Method, method.IsReverse ? planner.From : planner.To, _site, planner));

    private string NeedsReverse(ObjectMethod method, ConversionPlanner planner) =>
        MigrationMethods.NeedsReverse(_site, method.Method.Name, Site.ReversalOf(_from, method), planner);

    /// <summary>The stored build's methods that the target is older than.</summary>
    private (ObjectMethod Method, string[] Outputs)[] FindPast(ConversionPlanner planner) =>
        _from.Methods is [] ? [] : new ObjectMethods(_to, _from, MemberPairs.Of(_to, _from, _site, planner), isCall: false).Due;

    /// <summary>Null unless a method for the whole object sets the member.</summary>
    private Target? FindOutput(LayoutMember member, (ObjectMethod Method, string[] Outputs)[] due, ConversionPlanner planner)
    {
        int index = Array.FindIndex(due, one => one.Outputs.Contains(member.Name));
        if (index < 0)
        {
            return null;
        }

        int first = _from.Members.Length + due.Take(index).Sum(one => one.Method.Gives.Members.Length);
        int source = Array.FindIndex(_stored, first, output => output.Name == member.Name);

        // The generator has checked that a method of the target's build returns the member's type.
        Conversion conversion = due[index].Method.IsReverse ? planner.Plan(_stored[source].Layout, member.Layout, _site) : new();
        return new Target(member, source, member.FindInitial(), conversion);
    }

    /// <summary>Without <paramref name="past"/>, the target is a method's parameter, to which no further method applies.</summary>
    private Target PlanMember(LayoutMember to, int source, (ObjectMethod Method, string[] Outputs)[]? past, ConversionPlanner planner)
    {
        if (source < 0)
        {
            return new Target(to, source, to.FindInitial(), new());
        }

        LayoutMember from = _from.Members[source];
        Site site = _to.Form == LayoutForm.Tuple || IsSurrogate(_to) ? _site.WithClaims(from, to) : _site.Enter(_to, from, to);
        Conversion conversion = past is null ? planner.Plan(from.Layout, to.Layout, site)
            : Array.Find(past, one => one.Outputs.Contains(from.Name)).Method is { } done
                ? MigrationMethods.Undo(from, to, NeedsReverse(done, planner), done.Method.Name, site)
            : MigrationMethods.Plan(from, to, site, planner) ?? planner.Plan(from.Layout, to.Layout, site);
        if (from.TakesNull && !to.TakesNull && to.Layout.Form != LayoutForm.Nullable)
        {
            Conversion notNull = conversion;
            conversion = ConversionPlanner.AroundNull(from.Layout, [], notNull.Run, site);
            conversion.Parts.Add(notNull);
        }

        return new Target(to, source, to.FindInitial(), conversion);
    }

    private bool KeepsBytes() => _methods is [] && _from.HasHeader == _to.HasHeader && _from.Members.Length <= _targets.Length
        && _targets.Index().All(pair => pair.Index >= _from.Members.Length
            ? pair.Item is { Source: < 0, Member.IsAppended: true }
            : pair.Item.Source == pair.Index && IsOmittedAlike(pair.Item));

    private bool IsOmittedAlike(Target target) => target.Member.IsAppended == _from.Members[target.Source].IsAppended
        && (!target.Member.IsAppended || target.Initial is null || _storedInitial[target.Source] is not { } was || was.Text == target.Initial.Text);

    private void Rewrite(ReadOnlySpan<byte> value, List<byte> output)
    {
        int stored = _storedInitial.Length;
        Span<Range> ranges = stored <= MaxOnStack ? stackalloc Range[stored] : new Range[stored];
        ranges.Clear();
        _from.Split(value, ranges);
        RequireNoLoss(value, ranges);
        value = _methods is [] ? value : WithResults(value, ranges);
        int header = output.Count;
        if (_to.HasHeader)
        {
            output.Add(0);
        }

        int count = WriteMembers(value, ranges, output);
        if (_to.HasHeader)
        {
            output[header] = (byte)count;
        }
    }

    /// <summary>The stored value, followed by what the methods make of it. Fills the rest of the ranges.</summary>
    private ReadOnlySpan<byte> WithResults(ReadOnlySpan<byte> value, scoped Span<Range> ranges)
    {
        List<byte> all = [.. value];
        ranges = ranges[_from.Members.Length..];
        foreach ((Conversion call, Layout gives) in _methods)
        {
            int start = all.Count;
            call.Run(value, all);
            ReadOnlySpan<byte> result = CollectionsMarshal.AsSpan(all)[start..];
            if (!gives.IsPlain(result))
            {
                throw new MigrationException($"A migration method of {_site.Name} returned null or a subclass. Return a {Site.Spell(gives.Type)}.");
            }

            gives.Split(result, ranges);
            foreach (ref Range range in ranges[..gives.Members.Length])
            {
                range = (start + range.Start.Value)..(start + range.End.Value);
            }

            ranges = ranges[gives.Members.Length..];
        }

        return CollectionsMarshal.AsSpan(all);
    }

    /// <summary>Leaves out the appended members at the end that have their initial values, as the codecs do. Returns how many remain.</summary>
    private int WriteMembers(ReadOnlySpan<byte> value, scoped ReadOnlySpan<Range> ranges, List<byte> output)
    {
        (int count, int end) = (0, output.Count);
        Target? unknown = null;
        for (int index = 0; index < _targets.Length; index++)
        {
            Target target = _targets[index];
            int start = output.Count;
            bool isWritten = TryWrite(target, target.Source < 0 ? [] : value[ranges[target.Source]], output);
            unknown ??= isWritten ? null : target;
            if (!target.Member.IsAppended || (isWritten && target.Initial?.Is(CollectionsMarshal.AsSpan(output)[start..]) != true))
            {
                (count, end) = unknown is null ? (index + 1, output.Count) : throw new MigrationException(NoInitialValue(unknown.Member));
            }
        }

        CollectionsMarshal.SetCount(output, end);
        return count;
    }

    private bool TryWrite(Target target, ReadOnlySpan<byte> stored, List<byte> output)
    {
        if (stored.IsEmpty && target.Source >= 0 && _stored[target.Source].IsAppended)
        {
            stored = _storedInitial[target.Source]?.Bytes;
            if (stored.IsEmpty && !KeepsInitial(target))
            {
                throw new MigrationException(
                    $"The data omits {target.Member.Name}, and its schema lacks the initial value that this stands for. "
                    + "Deploy once without changing that member, or set it in a command first.");
            }
        }

        if (!stored.IsEmpty || (target.Source >= 0 && !_stored[target.Source].IsAppended))
        {
            target.Conversion.Run(stored, output);
            return true;
        }

        output.AddRange((target.Initial?.Bytes).AsSpan());
        return target.Initial?.Bytes is not null;
    }

    /// <summary>Whether this build's initial value can stand for an omitted member. Contract files forbid a change of it.</summary>
    private bool KeepsInitial(Target target) => _storedInitial[target.Source] is { } hashed
        ? hashed.Text == target.Initial?.Text
        : target.Member.Migrations.Length <= _stored[target.Source].Migrations.Length;

    private void RequireNoLoss(ReadOnlySpan<byte> value, scoped ReadOnlySpan<Range> ranges)
    {
        List<LayoutMember>? lost = null;
        foreach (int index in _vanished)
        {
            if (value[ranges[index]] is { IsEmpty: false } held && _storedInitial[index]?.Is(held) != true)
            {
                (lost ??= []).Add(_from.Members[index]);
            }
        }

        if (lost is not null)
        {
            throw new MigrationException(Loss(lost));
        }
    }

    private string Loss(List<LayoutMember> lost)
    {
        string added = string.Join(" or ", Added.Select(member => member.Name));
        string element = _to.Form == LayoutForm.Tuple ? $", Element = \"{Added.FirstOrDefault()?.Name}\"" : "";
        string attributes = string.Join(" or ", lost.Select(one => $"[RenamedFrom(\"{one.Name}\"{element})]"));
        string holder = _to.Form == LayoutForm.Tuple ? "what holds the tuple" : added;
        string rename = added.Length == 0 ? "" : $"For a rename, add {attributes} to {holder}. ";
        if (_to.Form == LayoutForm.Arguments)
        {
            return $"{_site.Name} has no parameter {lost[0].Name}. {(rename is "" ? "If it is new, pass it only after the deploy. " : rename)}"
                + "To drop it, first give it a default value, and stop passing it.";
        }

        string[] full = [.. lost.Select(one => SchemaNote.MemberOf(_from.Label, one.Name))];
        string merge = added.Length == 0 || _to.Form == LayoutForm.Tuple ? ""
            : $"To compute the new members, add to the machine: {Site.ObjectMethodFor(_to, lost, Added)} ";
        string keep = SignalRename.AdviceFor(lost[0].Name) ?? rename + merge;
        return $"This build lacks {string.Join(" and ", full)}, whose data would be lost. {keep}"
            + $"To delete the data, add [StateMachine(Removed = [\"{string.Join("\", \"", full)}\"])], "
            + $"or for a rollback set Dike:StateMachines:{_machine}:DropMembers to \"{string.Join(",", full)}\" on every node.";
    }

    private string NoInitialValue(LayoutMember member) => _to.Form switch
    {
        LayoutForm.Arguments => $"The call lacks the parameter {member.Name} of {_to.Label}. Give it a default value.",
        LayoutForm.Tuple => _site.Refusal($"lacks the tuple element {member.Name}"),
        _ => $"The data lacks {SchemaNote.MemberOf(_to.Label, member.Name)}, which has no known initial value. "
            + $"Give it a constant one, make it nullable, or add to the machine: {Site.MethodFor(_to, member, "")}",
    };

    private sealed record Target(LayoutMember Member, int Source, InitialValue? Initial, Conversion Conversion);
}
