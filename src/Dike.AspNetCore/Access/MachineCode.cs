using System.Buffers.Binary;
using System.CodeDom.Compiler;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using Dike.AspNetCore.Json;
using Dike.Workflows;

namespace Dike.AspNetCore.Access;

/// <summary>
/// Reads from the IL of a machine and of all that it calls whether its commands reach other keys. No contract says that, and adding it to
/// generated code would change the hash of every library that holds a machine. One command can store what another sends, so all count together.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2065", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal sealed class MachineCode
{
    private const string Trimmed = "Code that trimming has removed cannot run.";

    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Assembly OfDike = typeof(CommandContext).Assembly;

    private static readonly Dictionary<short, OperandType> Operands = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value, code => code.OperandType);

    private readonly Dictionary<Assembly, bool> _usesDike = [];
    private readonly HashSet<(Module, int)> _seen = [];
    private readonly Queue<MethodBase> _open = [];

    public MachineCode(Type machine)
    {
        try
        {
            AddMachine(machine);
            while (!(Sender is not null && MakesKeysOfNumbers) && _open.TryDequeue(out MethodBase? method))
            {
                Read(method);
            }
        }
        catch (Exception error) when (error is NotSupportedException or IOException or TypeLoadException or ReflectionTypeLoadException)
        {
            // Native AOT has no IL, and a host without a node may lack an assembly. Only a method with a context can send.
            MethodBase? sender = MethodsOf(machine).FirstOrDefault(method => method.GetParameters().Any(one => IsContext(one.ParameterType)));
            Sender = sender is null ? null : $"{NameOf(sender)} may send to other keys, as this build cannot read its code";
            MakesKeysOfNumbers = true;
        }
    }

    /// <summary>A clause that names a method which sends to a key, asks one or schedules a procedure. Null if none does.</summary>
    public string? Sender { get; private set; }

    /// <summary>Whether it, or a machine that it sends to, gets a string from .NET or a library, or runs a procedure.</summary>
    public bool MakesKeysOfNumbers { get; private set; }

    private static bool IsContext(Type type) =>
        (type.GetElementType() ?? type) is var value && (value == typeof(CommandContext) || value.IsAssignableTo(typeof(WorkflowContext)));

    private static string NameOf(MethodBase method) => method.DeclaringType is { DeclaringType: { } owner, Name: ['<', ..] }
        ? $"code in {owner.Name}"
        : $"{method.DeclaringType!.Name}.{method.Name}";

    private static bool IsGenerated(MemberInfo? member) => member is not null
        && (member.GetCustomAttribute<GeneratedCodeAttribute>(inherit: false)?.Tool == "Dike.Generators" || IsGenerated(member.DeclaringType));

    private static IEnumerable<MethodBase> MethodsOf(Type? type) => type is null || type == typeof(object)
        ? []
        : [.. type.GetMethods(Declared), .. type.GetConstructors(Declared), .. MethodsOf(type.BaseType)];

    /// <summary>The methods and fields that its instructions name.</summary>
    private static IEnumerable<MemberInfo> MembersIn(MethodBase method)
    {
        byte[] code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at < code.Length;)
        {
            bool isLong = code[at] == OpCodes.Prefix1.Value;
            OperandType operand = Operands[isLong ? BinaryPrimitives.ReadInt16BigEndian(code.AsSpan(at)) : code[at]];
            at += isLong ? 2 : 1;
            if (operand is OperandType.InlineMethod or OperandType.InlineField)
            {
                yield return method.Module.ResolveMember(
                    BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at)),
                    method.DeclaringType!.GetGenericArguments(),
                    method.IsGenericMethod ? method.GetGenericArguments() : null)!;
            }

            at += operand switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at))),
                _ => 4,
            };
        }
    }

    /// <summary>Whether a generated method, such as that of a timer, stands for a procedure.</summary>
    private static bool RunsProcedure(MethodBase generated) =>
        generated.GetParameters() is [{ ParameterType.GenericTypeArguments: [.., Type machine] }, ..]
        && MethodsOf(machine).Any(method => method.Name == generated.Name && method.IsDefined(typeof(ProcedureAttribute)));

    /// <summary>It asks the definition, because a <c>List&lt;string&gt;</c> returns only what it was given.</summary>
    private static bool MakesString(MethodBase method) => method.Module.ResolveMethod(method.MetadataToken) is MethodInfo definition
        ? definition.ReturnType == typeof(string)
        : method.DeclaringType == typeof(string);

    /// <summary>Lambdas and local functions are added where they are named.</summary>
    private void AddMachine(Type machine)
    {
        foreach (MethodBase method in MethodsOf(machine).Where(method => !method.Name.StartsWith('<')))
        {
            if (!method.IsDefined(typeof(EffectAttribute)) && !method.IsDefined(typeof(ProcedureAttribute)))
            {
                Add(method);
            }
        }
    }

    private void Add(MethodBase? method)
    {
        if (method is not null && UsesDike(method.Module.Assembly) && !IsGenerated(method) && _seen.Add((method.Module, method.MetadataToken)))
        {
            _open.Enqueue(method);
        }
    }

    private bool UsesDike(Assembly assembly)
    {
        if (!_usesDike.TryGetValue(assembly, out bool usesDike))
        {
            _usesDike[assembly] = usesDike = assembly.GetReferencedAssemblies().Any(one => one.Name == OfDike.GetName().Name);
        }

        return usesDike;
    }

    private void Read(MethodBase method)
    {
        foreach (MethodBase step in MethodsOf(method.GetCustomAttribute<System.Runtime.CompilerServices.StateMachineAttribute>()?.StateMachineType))
        {
            Add(step);
        }

        foreach (MemberInfo member in MembersIn(method))
        {
            if (member is MethodBase called)
            {
                ReadCall(method, called);
            }
            else if (member is FieldInfo { IsStatic: true })
            {
                Add(member.DeclaringType!.TypeInitializer);
            }
        }
    }

    private void ReadCall(MethodBase caller, MethodBase called)
    {
        Type type = called.DeclaringType!;
        if (type.Assembly == OfDike)
        {
            if (called is { Name: "Send" or "Ask", IsGenericMethod: true } && called.GetGenericArguments() is [.., Type target])
            {
                Sender ??= $"{NameOf(caller)} sends to other keys";
                MakesKeysOfNumbers |= target.IsGenericParameter;
                AddMachine(target);
            }
        }
        else if (IsGenerated(called))
        {
            if (RunsProcedure(called))
            {
                Sender ??= $"{NameOf(caller)} runs the procedure {called.Name}";
                MakesKeysOfNumbers = true;
            }
        }
        else if (!type.IsArray)
        {
            MakesKeysOfNumbers |= !UsesDike(type.Assembly) && MakesString(called);
            Add(called);
            if (called.IsVirtual && !JsonPlace.IsOfPlatform(type))
            {
                AddOverrides(called);
            }
        }
    }

    private void AddOverrides(MethodBase called)
    {
        Type owner = called.DeclaringType!;
        bool IsOwner(Type? type) => type is not null && (type.HasSameMetadataDefinitionAs(owner) || IsOwner(type.BaseType));
        foreach (Type type in _usesDike.Where(one => one.Value).SelectMany(one => one.Key.GetTypes()).ToArray())
        {
            if (IsOwner(type) || type.GetInterfaces().Any(IsOwner))
            {
                MethodsOf(type).Where(method => method.Name.Split('.')[^1] == called.Name).ToList().ForEach(Add);
            }
        }
    }
}
