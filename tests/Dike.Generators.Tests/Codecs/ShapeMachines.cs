using System.Reflection;
using System.Text;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests.Codecs;

/// <summary>All shapes compiled at once: machine number N keeps the value of case N and echoes what it is sent. Compiled and loaded once per run.</summary>
public sealed class ShapeMachines
{
    /// <summary>Changes whatever a handler could change of a value without assigning the field that holds it.</summary>
    private const string Spoiler = """
        using System.Reflection;

        public static class Spoiler
        {
            public static Reply Fail(bool rejects) => rejects ? Reply.Reject("no") : throw new InvalidOperationException();

            public static void ChangeInPlace(object? value)
            {
                if (value is Memory<byte> bytes) bytes.Span.Fill(7);
                if (value is Memory<int> numbers) numbers.Span.Fill(7);
                if (value is null or string) return;
                foreach (object? item in value as System.Collections.IEnumerable is { } items && value is not ImmutableArray<int> ? items : "") ChangeInPlace(item);
                if (value is Array array) Array.Clear(array);
                else if (!value.GetType().IsValueType) value.GetType().GetMethod("Clear", [])?.Invoke(value, null);
                if (value.GetType().Namespace != "Shapes" || value is Enum) return;
                foreach (var field in value.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic))
                {
                    ChangeInPlace(field.GetValue(value));
                    if (!field.IsInitOnly) field.SetValue(value, null);
                }
            }
        }
        """;

    private readonly Assembly _assembly;

    public ShapeMachines()
    {
        var source = new StringBuilder();
        for (int number = 0; number < ShapeCases.All.Count; number++)
        {
            ShapeCase shape = ShapeCases.All[number];
            source.Append(System.Globalization.CultureInfo.InvariantCulture, $$"""

                [StateMachine]
                public sealed partial class Machine{{number}}
                {
                    public {{shape.Type}} Value = default!;

                    [Command] public void Fill() => Value = {{shape.Value}};

                    [Command] public {{shape.Type}} Echo({{shape.Type}} value) => value;

                    [Command]
                    public Reply Spoil(byte failAt, bool rejects)
                    {
                        if (failAt == 0) return Spoiler.Fail(rejects);
                        Spoiler.ChangeInPlace(Value);
                        if (failAt == 1) return Spoiler.Fail(rejects);
                        Value = default!;
                        if (failAt == 2) return Spoiler.Fail(rejects);
                        Fill();
                        if (failAt == 3) return Spoiler.Fail(rejects);
                        Spoiler.ChangeInPlace(Value);
                        return Spoiler.Fail(rejects);
                    }
                }

                """);
        }

        _assembly = Consumer.Of(ShapeCases.Types, Spoiler, source.ToString()).Load();
    }

    internal MachineProbe Probe(int number) => MachineProbe.Of(_assembly, $"Machine{number}");

    /// <summary>A machine that holds the value of a case.</summary>
    internal object Filled(int number)
    {
        MachineProbe probe = Probe(number);
        object machine = probe.Create();
        machine.GetType().GetMethod("Fill")!.Invoke(machine, null);
        return machine;
    }

    internal static object? ValueOf(object machine) => machine.GetType().GetField("Value")!.GetValue(machine);
}
