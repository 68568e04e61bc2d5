using Dike.Import;

namespace Dike.Cli.Tests.Import;

public sealed class ImportJournalTests
{
    /// <summary>A finished import of three rows.</summary>
    private const string Format1 = """
        KQAAANb///+suxlhdm7k8wF2T6vgNcXCw/Shb4KwOsRWgl8WpJCVQUHdd3UZ16I6a+Dy9xyMDscKSwAAALT///8HQyZ7V6OxKgAAAAAAAAAAAwAAAMhFBV6ZhkmHAULNPcqh
        ad8IAAAAAFsrsyg23lHcAULNPcqhad8IAAAAAPXxxx89vpmMAULNPcqhad8IAAAAAEsAAAC0////d8v5kQ+vytUAAAAAAAAAAAMAAADIRQVemYZJhwIAAAAAAAAAAAAAAABb
        K7MoNt5R3AIAAAAAAAAAAAAAAAD18ccfPb6ZjAIAAAAAAAAAAAAAAAAMAAAA8////71gWj8TQ9YUAwAAAAAAAAAAAAAADAAAAPP///+9YFo/E0PWFAMAAAAAAAAAAAAAAA==
        """;

    [Fact]
    public void StoredJournal_Opens()
    {
        using var files = new RecordedCommandLine();
        File.WriteAllBytes(files.PathOf("stored.journal"), Convert.FromBase64String(Format1));

        var journal = new ImportJournal(files.PathOf("stored.journal"));

        Assert.Equal(("828350a544bd10f4", true), (journal.Identity.Name, journal.IsFinished));
        Assert.Equal(Enumerable.Repeat(RowStatus.Applied, 3), journal.Marks.Select(mark => mark.Status));
    }
}
