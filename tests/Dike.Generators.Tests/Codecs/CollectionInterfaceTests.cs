using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests.Codecs;

/// <summary>The collections that may be arguments and results, but no state.</summary>
public sealed class CollectionInterfaceTests
{
    private const string Views = "System.Collections.ObjectModel.";
    private const string Immutable = "System.Collections.Immutable.";
    private const string TwoThenOne = "020000000201";
    private const string OneThenTwo = "020000000102";

    [SampledTheory]
    [InlineData(Views + "ReadOnlyCollection<byte>", "given[0]", TwoThenOne, TwoThenOne, "02")]
    [InlineData(Views + "ReadOnlySet<byte>", "given.Max()", TwoThenOne, OneThenTwo, "02")]
    [InlineData(Views + "ReadOnlyDictionary<byte, byte>", "given[1]", "0200000002080109", "0200000001090208", "09")]
    [InlineData(Immutable + "IImmutableList<byte>", "given[0]", TwoThenOne, TwoThenOne, "02")]
    [InlineData(Immutable + "IImmutableQueue<byte>", "given.Peek()", TwoThenOne, TwoThenOne, "02")]
    [InlineData(Immutable + "IImmutableStack<byte>", "given.Peek()", TwoThenOne, TwoThenOne, "01")]
    [InlineData(Immutable + "IImmutableSet<byte>", "given.Max()", TwoThenOne, OneThenTwo, "02")]
    [InlineData(Immutable + "IImmutableDictionary<byte, byte>", "given[1]", "0200000002080109", "0200000001090208", "09")]
    public void Invoke_IsReadAndWrittenAsWhatItShows(string type, string look, string sent, string canonical, string seen)
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of($"[StateMachine] public partial class M {{ [Query] public {type}? Echo({type}? given) => given; [Query] public byte Look({type} given) => {look}; }}").Load(), "M");

        Assert.Equal((canonical, "FFFFFFFF", seen), (Call("Echo", sent), Call("Echo", "FFFFFFFF"), Call("Look", sent)));

        string Call(string query, string bytes) => Convert.ToHexString(probe.Invoke(probe.Create(), WireNames.TagOf(query), Convert.FromHexString(bytes)).Value);
    }
}
