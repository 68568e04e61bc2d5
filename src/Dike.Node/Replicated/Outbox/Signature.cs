using System.Collections.Concurrent;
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
    /// <summary>The <see cref="Machine"/> of a message whose sender knows only the target's ring.</summary>
    public const string MachineOfRing = "";

    private static readonly ConditionalWeakTable<MethodContract, Signature> Known = [];
    private static readonly ConditionalWeakTable<Signature, ConcurrentDictionary<string, Signature>> Replies = [];

    public ulong Id { get; } = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{Machine} {Method} {Schema}"));

    public static Signature Of(MachineContract machine, MethodContract method) => Known.GetOrAdd(
        method,
        static (known, owner) => new(owner.Name, known.Name, owner.Sheet is null ? "" : owner.Schema.Excerpt(known.Name)),
        machine);

    /// <summary>That of a reply. It goes to the asker's machine, with the schema of the command that was asked.</summary>
    public static Signature OfReply(Signature command, AskNote request) => Replies.GetOrCreateValue(command)
        .GetOrAdd(request.Machine, static (asker, from) => new(asker, from.request.ReplyName, from.command.Schema), (command, request));

    public static Signature Read(ref WireReader reader) => new(reader.String(int.MaxValue), reader.String(int.MaxValue), reader.String(int.MaxValue));

    public void Write(WireWriter writer)
    {
        writer.String(Machine);
        writer.String(Method);
        writer.String(Schema);
    }
}
