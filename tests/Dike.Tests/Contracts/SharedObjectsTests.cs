namespace Dike.Tests.Contracts;

public sealed class SharedObjectsTests
{
    [Theory]
    [InlineData(0, "one Account in two places of the state, in 'first' and in 'third'")]
    [InlineData(1, "one Order in two places of the state, in 'first' and in 'third'")]
    [InlineData(2, "one Account in two places of the state, in 'first' and in 'third'")]
    [InlineData(3, "one Account in two places of the state, in 'second' and in 'third'")]
    public void Copy_WhatMustBeAloneElsewhere_NamesItsTypeAndItsMemberThere(int again, string expected)
    {
        (var shared, object[] all) = (new SharedObjects(), [new(), new(), new(), new()]);
        shared.Enter("first");
        shared.Refuse(all[0], "Account");
        shared.Refuse(all[1], "Order");
        shared.Refuse(all[2], "Account");
        shared.Enter("second");
        shared.Refuse(all[3], "Account");
        shared.Enter("third");

        Assert.Contains(expected, Assert.Throws<InvalidOperationException>(() => shared.Copy(all[again])).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Refuse_ObjectsThatAreEqual_AreNotOne()
    {
        var shared = new SharedObjects();

        shared.Refuse(new Version(1, 0), "Version");
        shared.Refuse(new Version(1, 0), "Version");

        Assert.False(shared.NeedsCopies);
    }
}
