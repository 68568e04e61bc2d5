using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Text;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>How the sender's build lays out the arguments of a message. The receiver may have another build, and converts from it.</summary>
/// <param name="Machine">The target's machine.</param>
/// <param name="Method">The wire name of the command.</param>
/// <param name="Schema">The contract lines and notes that the command reaches.</param>
internal sealed record Signature(string Machine, string Method, string Schema)
{
    private static readonly ConditionalWeakTable<MethodContract, Signature> Known = [];

    public ulong Id { get; } = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{Machine} {Method} {Schema}"));

    public static Signature Of(MachineContract machine, MethodContract method) => Known.GetOrAdd(
        method,
        static (known, owner) => new(owner.Name, known.Name, owner.Sheet is null ? "" : owner.Schema.Excerpt(known.Name)),
        machine);

    public static Signature Read(ref WireReader reader) => new(reader.String(int.MaxValue), reader.String(int.MaxValue), reader.String(int.MaxValue));

    public void Write(WireWriter writer)
    {
        writer.String(Machine);
        writer.String(Method);
        writer.String(Schema);
    }
}
