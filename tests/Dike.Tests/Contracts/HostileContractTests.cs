using CsCheck;
using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Tests.Contracts;

/// <summary>Contracts come over the wire and from files that people edit, arguments from any caller: nonsense in them must get a verdict, never an exception or an endless walk.</summary>
public sealed class HostileContractTests
{
    private const string Text = """
        M machine | key | 1 | 2
        M command Put | 01 | (a: map<String, list<{T<int, int>}>>; b: {U}?; c: nullable<{E}> = default) | {S} | 0a
        M state s | 1 | tuple<{S}, Int32>
        M type {T<int, int>} | class
        M member {T<int, int>}.Next | 1 | {T<int, int>}
        M type {S} | struct
        M member {S}.A | 1 | {E}
        M type {E} | enum Byte
        M member {E}.A | -1 | value
        M type {U} | union
        M member {U}.1 | 1 | {S}
        """;

    private static readonly Gen<string> Damaged = Gen.Select(Gen.Int[0, Text.Length - 50], Gen.Int[0, 12], Gen.String[Gen.Char["{}<>()|;:=?. \n1S"], 0, 2]).Array[1, 3]
        .Select(edits => edits.Aggregate(Text, (text, edit) => text.Remove(edit.Item1, edit.Item2).Insert(edit.Item1, edit.Item3)));

    [Fact]
    public void Parse_WhatWasWritten_HasNoFaultsAndNoChanges()
    {
        ContractSheet sheet = new ContractSet(Text).Sheets.Single();
        Assert.Empty(ContractSet.FindFaults(Text));
        Assert.Empty(ContractDiff.Of(sheet, new ContractSet(sheet.ToString()).Find("M")));
    }

    [Fact]
    public void Compare_DamagedTextAndAnyArguments_ConflictsAreMutual() => Gen.Select(
        Damaged, Gen.Int[0, 7].Select(i => new byte[] { 0, 0, 0, 0, 1, 1, 250, 255 }[i]).Array[0, 30]).Seeded().Sample(
        (text, arguments) =>
        {
            (ContractSheet whole, ContractSheet other) = (new ContractSet(Text).Find("M")!, new ContractSet(text).Find("M")!);
            Assert.All(ContractSet.FindFaults(text), fault => Assert.InRange(fault.Line, 0, text.Count('\n')));
            Assert.All(ContractDiff.Of(whole, other), change => Assert.NotEmpty(change.Text));
            Assert.All(other.Methods, method => Assert.True(Enum.IsDefined(LayoutReader.For(other).Arguments(method).Check(arguments))));
            Assert.Equal(ContractDiff.FindConflict(whole, other) is null, ContractDiff.FindConflict(other, whole) is null);
        },
        iter: Tier.Pick(quick: 300, full: 3_000));
}
