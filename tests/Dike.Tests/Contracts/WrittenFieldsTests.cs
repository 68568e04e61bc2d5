namespace Dike.Tests.Contracts;

public sealed class WrittenFieldsTests
{
    [Fact]
    public void FindLack_FieldWhosePropertyIsGone_GoesByTheWordOfTheBuild()
    {
        Assert.Null(WrittenFields.FindLack(new Trimmed(1).GetType(), [], "kept"));
        Assert.Contains("would lose 'kept'", WrittenFields.FindLack(typeof(Trimmed), [], "other"), StringComparison.Ordinal);
    }

    /// <summary>The compiler names the field of a parameter as it does that of a property.</summary>
    private sealed class Trimmed(int kept)
    {
        public override int GetHashCode() => kept;
    }
}
