using System.Reflection;
using System.Runtime.Loader;
using Dike.Cli.Contracts;
using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Identity;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Deploys;

/// <summary>One build of a project, as nodes run it and as the tool reads it.</summary>
internal sealed record BuiltProject(Assembly Assembly, Dictionary<string, BuiltMachine> Machines)
{
    public static BuiltProject Of(IEnumerable<string> sources) => Of(Consumer.Compile([.. sources]));

    public static BuiltProject Of(CSharpCompilation project)
    {
        byte[] image = BuiltCode.Emit(BuiltCode.Generate(project));
        DirectoryInfo folder = Directory.CreateTempSubdirectory("dike-forecast-");
        try
        {
            string path = Path.Combine(folder.FullName, "App.dll");
            File.WriteAllBytes(path, image);
            using var stream = new MemoryStream(image);
            return new(new AssemblyLoadContext("Deploy").LoadFromStream(stream), BuiltMachine.AllIn(path, ContractSource.Read(path)));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
