using System.Reflection;
using Dike.Paxos.Tests.Cluster;

[assembly: AssemblyFixture(typeof(MutantSwitch))]

namespace Dike.Paxos.Tests.Cluster;

/// <summary>
/// Reads once per run of the tests which mutant is active. Stryker 5.1 reads a mapped file at every mutated expression, which makes the core several times as slow as it was when the time
/// limits were measured: mutants that no test notices then run out of time, and count as killed. Does nothing in a build without mutants.
/// </summary>
public sealed class MutantSwitch : IDisposable
{
    private readonly string? _file = Environment.GetEnvironmentVariable("STRYKER_MUTANT_FILE");
    private readonly Type? _control = Array.Find(typeof(Slot).Assembly.GetTypes(), type => type.Name == "MutantControl");

    public MutantSwitch()
    {
        if (_control is not null && File.Exists(_file))
        {
            using var file = new BinaryReader(new FileStream(_file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
            Set("ActiveMutant", file.ReadInt32());
            Set("_cachedMutantFilePath", "");
            Set("_mutantFilePathCached", true);
        }
    }

    /// <summary>The process goes on with the next mutant, and makes the data of theories before it comes here again.</summary>
    public void Dispose()
    {
        if (_control is not null)
        {
            Set("_mutantFilePathCached", false);
        }
    }

    private void Set(string name, object value)
    {
        FieldInfo field = _control!.GetField(name, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            ?? throw new InvalidOperationException($"This version of Stryker has no field {name}. See whether it still needs {nameof(MutantSwitch)}.");
        field.SetValue(null, value);
    }
}
