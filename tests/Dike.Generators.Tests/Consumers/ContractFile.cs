using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Generators.Tests.Consumers;

/// <summary>The shipped contracts of a user's project.</summary>
internal sealed class ContractFile(string text) : AdditionalText
{
    public override string Path => "project/DikeContracts.Shipped.txt";

    public override SourceText GetText(CancellationToken cancellationToken = default) => SourceText.From(text);
}
