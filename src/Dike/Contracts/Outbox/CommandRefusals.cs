using System.Collections.Immutable;

namespace Dike;

/// <summary>Why a group has refused the earlier runs of a command that continues a workflow. Needs feature level 8.</summary>
/// <param name="Codes">For each run, the code of its rejection or the type of its exception. Messages can differ between replicas.</param>
/// <param name="Lost">The code for which the group has given up storing the value that the command brings, or null.</param>
internal sealed record CommandRefusals(ImmutableArray<string> Codes, string? Lost = null)
{
    /// <summary>With so many codes, the workflow fails without another try. A constant, because it decides results.</summary>
    public const int MostCodes = 16;

    public static CommandRefusals None { get; } = new([]);

    public bool IsFull => Codes.Length >= MostCodes;

    public CommandRefusals Add(string code) => this with { Codes = Codes.Add(code) };
}
