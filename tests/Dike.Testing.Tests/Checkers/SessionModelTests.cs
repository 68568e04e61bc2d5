using Dike.Testing.Checkers;
using Dike.Wire;

namespace Dike.Testing.Tests.Checkers;

public sealed class SessionModelTests
{
    private readonly SessionModel _model = new();

    [Fact]
    public void Release_StopsWhatItCovers_ButNotWhatItKeepsOrWhatFollows()
    {
        Assert.Null(Refuse(1));

        _model.Release([new SessionRelease(5, 6, Through: 4, Kept: [3])]);

        Assert.Equal("its result had been released", Refuse(2));
        Assert.Null(Refuse(3));
        Assert.Equal("its result had been released", Refuse(4));
        Assert.Null(Refuse(5));
    }

    [Fact]
    public void Release_OfAnUnknownSession_StopsNothing()
    {
        _model.Release([new SessionRelease(5, 6, Through: 4, Kept: [])]);

        Assert.Null(Refuse(2));
    }

    private string? Refuse(ulong sequence) => _model.Refuse(new WitnessEntry(1, (long)sequence, new CommandId(5, 6, sequence), "k", "Add", 0, 0));
}
