using System.Collections.Immutable;
using Dike.Generators.Models;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Edits;

/// <summary>
/// What has changed between two states of a project's files, and whether a machine can have noticed. Names are followed from the machine's file to every file that declares a type of such a name, and
/// on from there; nothing is bound, so in doubt it has. All machines share one search: once that has come to a changed type, those that ask later count as concerned, too.
/// </summary>
internal sealed class Edit
{
    private readonly ImmutableArray<SyntaxTree> _files;
    private readonly HashSet<string> _changedTypes;
    private readonly bool _isGlobal;

    // Locked while the search goes on.
    private readonly HashSet<string> _reached = [];
    private ILookup<string, FileOutline>? _declaring;

    public Edit(ImmutableArray<SyntaxTree> before, ImmutableArray<SyntaxTree> now)
    {
        (SyntaxTree[] gone, SyntaxTree[] come) = ([.. before.Except(now)], [.. now.Except(before)]);
        if (gone.Length == come.Length && gone.Zip(come, FileOutline.DifferInBodiesOnly).All(isSame => isSame))
        {
            (gone, come) = ([], []);
        }

        FileOutline[] changed = [.. gone.Concat(come).Select(FileOutline.Of)];
        _files = now;
        _changedTypes = [.. changed.SelectMany(file => file.Types)];

        // A namespace can hide a type.
        _isGlobal = changed.Any(file => file.IsGlobal) || !NamespacesOf(gone).SequenceEqual(NamespacesOf(come));
    }

    /// <param name="machine">Its model before the edit.</param>
    /// <param name="file">The file with its attribute.</param>
    public bool Concerns(MachineModel machine, SyntaxTree file) => _isGlobal || (_changedTypes.Count > 0 && (MayClash(machine) || Reaches(file)));

    private static IEnumerable<string> NamespacesOf(SyntaxTree[] files) => files.SelectMany(file => FileOutline.Of(file).Namespaces);

    /// <summary>Whether a changed type may have, or have had, the name of one that is generated.</summary>
    private bool MayClash(MachineModel machine) => !machine.IsValid || _changedTypes.Any(type => type.StartsWith(FileOutline.NameOf("I" + machine.ClientName), StringComparison.Ordinal));

    private bool Reaches(SyntaxTree start)
    {
        lock (_reached)
        {
            var open = new Stack<FileOutline>(_declaring is null ? _files.Select(FileOutline.Of).Where(file => file.IsGlobal) : []);
            _declaring ??= _files.Select(FileOutline.Of).SelectMany(file => file.Types, (file, type) => (file, type)).ToLookup(pair => pair.type, pair => pair.file);
            open.Push(FileOutline.Of(start));
            while (open.Count > 0 && !_reached.Overlaps(_changedTypes))
            {
                foreach (FileOutline next in open.Pop().Mentions.Where(_reached.Add).SelectMany(name => _declaring[name]))
                {
                    open.Push(next);
                }
            }

            return _reached.Overlaps(_changedTypes);
        }
    }
}
