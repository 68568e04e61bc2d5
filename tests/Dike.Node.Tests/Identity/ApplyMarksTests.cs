using Dike.Node.Groups.Poison;
using Dike.Node.Identity;
using Dike.Node.Shards;
using Dike.Node.Tests.Running;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Identity;

/// <summary>What a node finds of its last run: whether it stopped by itself, and what each group was applying.</summary>
public sealed class ApplyMarksTests : IDisposable
{
    private static readonly GroupId Group = new(7);
    private static readonly ApplyMark Mark = new(new Slot(5), new Slot(9), 2);

    private readonly TemporaryDirectory _directory = new();
    private readonly DataDirectory _open;
    private readonly ShardQueue _queue = new(10);

    public ApplyMarksTests() => _open = DataDirectory.Open(_directory.Path);

    [Fact]
    public void Read_FirstStart_Clean() => Assert.Equal(GroupStart.Clean, Boot(1).Read(Group));

    [Fact]
    public void Read_LastRunStopped_Clean()
    {
        Boot(1).Stopped();

        Assert.Equal(GroupStart.Clean, Boot(2).Read(Group));
    }

    [Fact]
    public void Read_LastRunDidNotStop_Unclean() => Assert.Equal(new GroupStart(true, ApplyMark.None), Boot(2).Read(Group));

    [Fact]
    public void Read_OnlyAnEarlierRunStopped_Unclean()
    {
        Boot(1).Stopped();

        Assert.True(Boot(3).Read(Group).IsUnclean);
    }

    [Fact]
    public void Save_Mark_FoundByTheNextStartAndReportedAsDurable()
    {
        Boot(2).Save(Group, Mark);

        Assert.Equal([new MarkSaved(Group, Mark)], _queue.Take());
        Assert.Equal(new GroupStart(true, Mark), Boot(3).Read(Group));
    }

    [Fact]
    public void Save_Another_ReplacesTheOneBefore()
    {
        ApplyMarks marks = Boot(2);
        marks.Save(Group, Mark);
        marks.Save(Group, Mark with { From = new Slot(6) });

        Assert.Equal(new Slot(6), Boot(3).Read(Group).Mark.From);
    }

    [Fact]
    public void Save_None_TakesTheMarkBackAndReportsNothing()
    {
        ApplyMarks marks = Boot(2);
        marks.Save(Group, Mark);
        Assert.Single(_queue.Take()!);

        marks.Save(Group, ApplyMark.None);

        Assert.Empty(_queue.Take()!);
        Assert.Equal(ApplyMark.None, Boot(3).Read(Group).Mark);
    }

    [Fact]
    public void Save_TwoGroups_EachHasItsOwn()
    {
        ApplyMarks marks = Boot(2);
        marks.Save(Group, Mark);
        marks.Save(new GroupId(8), Mark with { Attempt = 1 });

        Assert.Equal(2, marks.Read(Group).Mark.Attempt);
        Assert.Equal(1, marks.Read(new GroupId(8)).Mark.Attempt);
        Assert.Equal(ApplyMark.None, marks.Read(new GroupId(9)).Mark);
    }

    /// <summary>A quarantine outlives a planned stop: the mark is what the next start must find.</summary>
    [Fact]
    public void Stopped_WithAMark_TheMarkStays()
    {
        ApplyMarks marks = Boot(2);
        marks.Save(Group, Mark);
        marks.Stopped();

        Assert.Equal(new GroupStart(false, Mark), Boot(3).Read(Group));
    }

    /// <summary>A planned stop does not make a wrong state right; a lost directory does, and so does whoever takes the document away.</summary>
    [Fact]
    public void SaveRefutation_FoundByEveryLaterStartOfThatGroupAlone()
    {
        ApplyMarks marks = Boot(2);
        marks.SaveRefutation(Group, "slots 5 to 8");
        marks.Stopped();

        GroupStart start = Boot(3).Read(Group);

        Assert.Contains("slots 5 to 8", start.Refutation, StringComparison.Ordinal);
        Assert.Contains("'diverged-7.dike'", start.Refutation, StringComparison.Ordinal);
        Assert.Null(Boot(3).Read(new GroupId(8)).Refutation);
        File.Delete(Path.Combine(_directory.Path, "diverged-7.dike"));
        Assert.Equal(GroupStart.Clean, Boot(3).Read(Group));
    }

    [Theory]
    [InlineData("diverged-7", "note of a difference")]
    [InlineData("applying-7", "apply mark")]
    [InlineData("stopped", "last stop")]
    public void Read_DocumentOfAnotherFormat_RefusedByName(string document, string what)
    {
        _open.WriteDocument(document, [9, 0, 0, 0, 0, 0, 0, 0, 0]);

        Assert.Contains(what, Assert.Throws<InvalidFrameException>(() => Boot(2).Read(Group)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Save_NoSpace_IsReportedOnceItIsWrittenLater()
    {
        var disk = new FullDisk();
        using DataDirectory directory = DataDirectory.Open(Path.Combine(_directory.Path, "full"), disk);
        var marks = new ApplyMarks(directory, new NodeIdentity("a", 1, 2), _queue);
        disk.IsFull = true;
        marks.Save(Group, Mark with { Attempt = 1 });
        marks.Save(Group, Mark);
        marks.SaveRefutation(new GroupId(8), "slots 5 to 8");
        marks.WriteLate();
        Assert.Empty(_queue.Take()!);

        disk.IsFull = false;
        marks.WriteLate();
        marks.WriteLate();

        Assert.Equal([new MarkSaved(Group, Mark)], _queue.Take());
        Assert.Equal(Mark, marks.Read(Group).Mark);
        Assert.NotNull(marks.Read(new GroupId(8)).Refutation);
    }

    /// <summary>They only help to find a command that kills the process: without them the start takes more care, and finds it anew.</summary>
    [Theory]
    [MemberData(nameof(Damages))]
    public void Read_StoppedOrMarkDamaged_CountsAsAfterACrash(string damage)
    {
        ApplyMarks marks = Boot(2);
        marks.Save(Group, Mark);
        marks.Stopped();
        Damage("stopped", damage);
        Assert.True(Boot(3).Read(Group).IsUnclean);

        marks.Stopped();
        Damage("applying-7", damage);
        var ignored = new List<string>();
        GroupStart start = new ApplyMarks(_open, new NodeIdentity("a", 1, 3), _queue, ignored.Add).Read(Group);

        Assert.Equal(new GroupStart(true, ApplyMark.None), start);
        Assert.Equal([Path.Combine(_directory.Path, "applying-7.dike")], ignored);
    }

    /// <summary>What was found wrong must not be trusted because its evidence is lost.</summary>
    [Theory]
    [MemberData(nameof(Damages))]
    public void Read_RefutationDamaged_RefusesNamingFileAndCure(string damage)
    {
        Boot(2).SaveRefutation(Group, "slots 5 to 8");
        Damage("diverged-7", damage);

        string message = Assert.Throws<LogDamagedException>(() => Boot(3).Read(Group)).Message;

        Assert.Contains(Path.Combine(_directory.Path, "diverged-7.dike"), message, StringComparison.Ordinal);
        Assert.Contains("Or start the node with an empty directory", message, StringComparison.Ordinal);
    }

    public static TheoryData<string> Damages => ["bit flipped", "cut in half", "emptied", "filled with zeros"];

    private void Damage(string document, string damage)
    {
        string path = Path.Combine(_directory.Path, document + ".dike");
        byte[] bytes = File.ReadAllBytes(path);
        bytes[40] ^= 1;
        File.WriteAllBytes(path, damage switch
        {
            "bit flipped" => bytes,
            "cut in half" => bytes[..(bytes.Length / 2)],
            "emptied" => [],
            _ => new byte[bytes.Length],
        });
    }

    public void Dispose()
    {
        _open.Dispose();
        _directory.Dispose();
    }

    private ApplyMarks Boot(ulong boot) => new(_open, new NodeIdentity("a", 1, boot), _queue);
}
