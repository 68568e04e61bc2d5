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
    private readonly InitialValue?[] _storedInitial;
    private readonly Target[] _targets;

    /// <summary>The stored members that the target lacks, and that must therefore hold no data.</summary>
    private readonly int[] _vanished;

    private MemberConversion(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        (_from, _to, _site, _machine) = (from, to, site, planner.To.Sheet.Machine);
        int[] sources = MemberPairs.Of(from, to, planner);
        _storedInitial = [.. from.Members.Select(member => member.FindInitial())];
        _targets =
        [
            .. to.Members.Zip(sources, (member, source) =>
                new Target(member, source, member.FindInitial(), source < 0 ? new() : PlanMember(from.Members[source], member, planner))),
        ];

        // Even a result must not drop a member that may have been renamed, because the caller would get an initial value for it.
        bool dropsAll = planner.IsLenient && _targets.All(target => target.Source >= 0 || planner.WasRemoved(from, to, target.Member));
        _vanished =
        [
            .. Enumerable.Range(0, from.Members.Length).Except(sources)
                .Where(index => !dropsAll && !planner.IsRemoved(from, to, from.Members[index])),
        ];
    }

    /// <summary>Null if the two have no names to go by.</summary>
    public static Conversion? Plan(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        if (IsSurrogate(from) != IsSurrogate(to) || (from.Kind == "void") != (to.Kind == "void")
            || ((HasUnnamed(from) || HasUnnamed(to)) && (from.Form != to.Form || from.Members.Length != to.Members.Length)))
        {
            return null;
        }

        var members = new MemberConversion(from, to, site, planner);
        var conversion = new Conversion { Rewrite = members.Rewrite, Changes = !members.KeepsBytes() };
        conversion.Obstacle = members._vanished is [] ? null : members.Loss([.. members._vanished.Select(index => from.Members[index].Name)]);
        conversion.Parts.AddRange(members._targets.Select(target => target.Conversion));
        return conversion;
    }

    private static bool IsSurrogate(Layout layout) => layout.Members is [{ Id: 0 }];

    private static bool HasUnnamed(Layout layout) => layout.Form == LayoutForm.Tuple && layout.Members.Any(MemberPairs.IsUnnamed);

    private Conversion PlanMember(LayoutMember from, LayoutMember to, ConversionPlanner planner)
    {
        Site site = _to.Form == LayoutForm.Arguments ? Site.OfCall($"The parameter {to.Name} of {_to.Label}")
            : _to.Form == LayoutForm.Tuple || IsSurrogate(_to) ? _site
            : Site.Of(_to, from, to);
        Conversion conversion = MigrationMethods.Plan(from, to, site, planner) ?? planner.Plan(from.Layout, to.Layout, site);
        return from.TakesNull && !to.TakesNull && to.Layout.Form != LayoutForm.Nullable
            ? ConversionPlanner.AroundNull(from.Layout, [], conversion.Run, site)
            : conversion;
    }

    private bool KeepsBytes() => _from.HasHeader == _to.HasHeader && _from.Members.Length <= _targets.Length && _targets.Index().All(
        pair => pair.Index >= _from.Members.Length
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
        if (stored.IsEmpty && target.Source >= 0)
        {
            stored = _storedInitial[target.Source]?.Bytes;
            if (stored.IsEmpty && !KeepsInitial(target))
            {
                throw new MigrationException(
                    $"The data omits {target.Member.Name}, and its schema lacks the initial value that this stands for. "
                    + "Deploy once without changing that member, or set it in a command first.");
            }
        }

        if (!stored.IsEmpty)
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
        : target.Member.Migrations.Length <= _from.Members[target.Source].Migrations.Length;

    private void RequireNoLoss(ReadOnlySpan<byte> value, scoped ReadOnlySpan<Range> ranges)
    {
        List<string>? lost = null;
        foreach (int index in _vanished)
        {
            if (value[ranges[index]] is { IsEmpty: false } held && _storedInitial[index]?.Is(held) != true)
            {
                (lost ??= []).Add(_from.Members[index].Name);
            }
        }

        if (lost is not null)
        {
            throw new MigrationException(Loss(lost));
        }
    }

    private string Loss(List<string> names)
    {
        if (_to.Form == LayoutForm.Arguments)
        {
            return _site.Refusal($"no longer has the parameter {names[0]}");
        }

        string[] full = [.. names.Select(name => SchemaNote.MemberOf(_from.Label, name))];
        string added = string.Join(" or ", _targets.Where(target => target.Source < 0).Select(target => target.Member.Name));
        string rename = added.Length == 0 ? ""
            : _to.Form == LayoutForm.Tuple ? "Rename tuple elements one per deploy, without moving or retyping them. "
            : $"For a rename, add {string.Join(" or ", names.Select(name => $"[RenamedFrom(\"{name}\")]"))} to {added}. ";
        return $"This build lacks {string.Join(" and ", full)}, whose data would be lost. {rename}"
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
