using System.IO.Hashing;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Divergence;

public sealed class ResultChainTests
{
    /// <summary>Builds compare their chains with each other, so it must not matter in which pieces the bytes are hashed.</summary>
    [Fact]
    public void Advance_ShortAndLongValuesInTurn_IsTheHashOfAllBytesAtOnce()
    {
        var chain = new ResultChain();
        for (long slot = 1; slot <= 300; slot++)
        {
            byte[] value = [.. Enumerable.Range(0, (int)(slot * 101 % 300)).Select(index => (byte)index)];
            long[] numbers = [(long)Admission.Execute, (long)CallStatus.Done, 0, value.Length];
            byte[] all = [.. BitConverter.GetBytes(chain.Value), .. BitConverter.GetBytes(slot), (byte)LogEntryKind.Command, .. numbers.SelectMany(BitConverter.GetBytes), .. value];

            chain.Advance(new Slot(slot), Admission.Execute, StoredResult.Done(new Slot(slot), value), CommandOutput.None);

            Assert.Equal(XxHash128.HashToUInt128(all), chain.Value);
        }
    }
}
