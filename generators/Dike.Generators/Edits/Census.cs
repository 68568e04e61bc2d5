using Dike.Generators.Models;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Edits;

/// <summary>All machines of a project, none of them faulty, so that an <see cref="Edit"/> can be held against all at once.</summary>
/// <param name="models">The machines.</param>
/// <param name="files">The files with their attributes.</param>
/// <param name="attributes">The names that their attribute may go by.</param>
internal sealed class Census(MachineModel[] models, IEnumerable<SyntaxTree> files, HashSet<string> attributes)
{
    public EquatableArray<MachineModel> Models { get; } = new(models);

    public HashSet<SyntaxTree> Files { get; } = [.. files];

    public HashSet<string> Clients { get; } = [.. models.Select(model => FileOutline.NameOf(model.ClientName))];

    /// <summary>Whether a file may declare a machine, or give the attribute of machines another name.</summary>
    public bool MayCountIn(FileOutline file) => !attributes.IsSupersetOf(file.Aliases) || file.Marked.Exists(type => attributes.Overlaps(type.Attributes));
}
