using Dike.Compatibility;
using Dike.Node.Replicated;

namespace Dike.Testing.Workloads;

/// <summary>A real edit keeps the name of the class, which is part of every hash. Builds in one assembly cannot.</summary>
internal static class EditedBuild
{
    /// <summary>A build whose hashes differ from those of the original only in some commands.</summary>
    public static MachineType Of<TOriginal, TEdited>(params string[] commands)
        where TOriginal : class, IStateMachine<TOriginal>
        where TEdited : class, IStateMachine<TEdited>
    {
        (string machine, CodePart[] edited) = CodePart.Parse(TEdited.CodeHashes);
        Dictionary<string, CodePart> same = CodePart.Parse(TOriginal.CodeHashes).Parts
            .ExceptBy(commands.Select(command => CodePart.CommandPrefix + command), part => part.Name)
            .ToDictionary(part => part.Name);
        return new MachineType<TEdited> { CodeHashes = CodePart.Format(machine, edited.Select(part => same.GetValueOrDefault(part.Name, part))) };
    }
}
