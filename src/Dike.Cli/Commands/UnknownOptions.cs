using System.CommandLine;
using System.CommandLine.Parsing;

namespace Dike.Cli.Commands;

/// <summary>For verbs that take any number of values, where the parser would pass a misspelt option as one of them.</summary>
internal static class UnknownOptions
{
    public static void Refuse(ParseResult parsed)
    {
        IEnumerable<Token> own = parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash);
        if (own.FirstOrDefault(token => token is { Type: TokenType.Argument, Value: ['-', '-', ..] }) is { } unknown)
        {
            throw new UsageException($"There is no option '{unknown.Value}'. To pass it as a value, put it after a separate '--'.");
        }
    }
}
