using System.Collections.Immutable;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Edits;

/// <summary>
/// What has changed between two states of a project's files, and whether a machine can have noticed. The search goes from the changed types to every file that has one of their names, and
/// on from the types of those files; nothing is bound, so in doubt it has. All machines share one search.
/// </summary>
internal sealed class Edit
{
    private readonly ImmutableArray<SyntaxTree> _files;
    private readonly SyntaxTree[] _touched;
    private readonly HashSet<string> _changedTypes;
    private readonly bool _isGlobal;
    private readonly HashSet<string> _clients;
    private readonly Lazy<HashSet<SyntaxTree>?> _concerned;

    public Edit(ImmutableArray<SyntaxTree> before, ImmutableArray<SyntaxTree> now)
    {
        int head = before.Zip(now, ReferenceEquals).TakeWhile(isSame => isSame).Count();
        int tail = before.Skip(head).Reverse().Zip(now.Skip(head).Reverse(), ReferenceEquals).TakeWhile(isSame => isSame).Count();
        (SyntaxTree[] old, SyntaxTree[] fresh) = ([.. before.Take(before.Length - tail).Skip(head)], [.. now.Take(now.Length - tail).Skip(head)]);
        (SyntaxTree[] gone, SyntaxTree[] come) = ([.. old.Except(fresh)], [.. fresh.Except(old)]);

        // The order of the files is that of the machines.
        _touched = old.Except(gone).SequenceEqual(fresh.Except(come)) ? [.. gone, .. come] : [.. old, .. fresh];
        if (gone.Length == come.Length && gone.Zip(come, FileOutline.DifferInBodiesOnly).All(isSame => isSame))
        {
            (gone, come) = ([], []);
        }

        FileOutline[] changed = [.. gone.Concat(come).Select(FileOutline.Of)];
        _files = now;
        _changedTypes = [.. changed.SelectMany(file => file.Types)];
        _clients = [.. _changedTypes.SelectMany(ClientNames.ClientsOf).Select(FileOutline.NameOf)];

        // A subclass is written wherever its base is, although nothing there names it.
        _changedTypes.UnionWith(gone.Concat(come).SelectMany(BasesIn));
        _concerned = new(FindConcerned);

        // A namespace can hide a type.
        _isGlobal = changed.Any(file => file.IsGlobal) || !NamespacesOf(gone).SequenceEqual(NamespacesOf(come));
    }

    /// <param name="machine">Its model before the edit.</param>
    /// <param name="file">The file with its attribute.</param>
    public bool Concerns(MachineModel machine, SyntaxTree file) => _isGlobal || (_changedTypes.Count > 0 && (MayClash(machine) || _concerned.Value?.Contains(file) != false));

    /// <summary>Whether it concerns any of the machines that there were, or may have brought or taken one.</summary>
    public bool Concerns(Census all) => _isGlobal || _touched.Select(FileOutline.Of).Any(all.MayCountIn)
        || (_changedTypes.Count > 0 && (all.Clients.Overlaps(_clients) || _concerned.Value is not { } concerned || all.Files.Overlaps(concerned)));

    private static IEnumerable<string> BasesIn(SyntaxTree file) => BaseNames.WithInterfaces(file).Select(FileOutline.NameOf);

    private static IEnumerable<string> NamespacesOf(SyntaxTree[] files) => files.SelectMany(file => FileOutline.Of(file).Namespaces);

    /// <summary>Whether a changed type may have, or have had, the name of one that is generated.</summary>
    private bool MayClash(MachineModel machine) => !machine.IsValid || _clients.Contains(FileOutline.NameOf(machine.ClientName));

    /// <summary>Null for all: a name leads to a file that counts for every other.</summary>
    private HashSet<SyntaxTree>? FindConcerned()
    {
        var concerned = new HashSet<SyntaxTree>();
        var followed = new HashSet<string>(_changedTypes);
        for (HashSet<string> names = _changedTypes; names.Count > 0;)
        {
            SyntaxTree[] found = [.. _files.Where(file => !concerned.Contains(file) && FileOutline.Of(file).MentionsAny(names)
                && concerned.Add(file))];
            if (found.Any(file => FileOutline.Of(file).IsGlobal))
            {
                return null;
            }

            names = [.. found.SelectMany(file => FileOutline.Of(file).Types.Concat(BasesIn(file))).Where(followed.Add)];
        }

        return concerned;
    }
}
