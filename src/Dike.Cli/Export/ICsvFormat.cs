using System.Text.Json.Nodes;
using Dike.Migration;

namespace Dike.Cli.Export;

/// <summary>The CSV that one kind of program reads. Lines include their ends.</summary>
internal interface ICsvFormat
{
    /// <summary>Is called first, with the names of the cells that each row will have.</summary>
    string Header(string[] members);

    string Row(string key, ExportedCell[] cells);
}

/// <summary>A value as the HTTP API renders it. The JSON value null has no node, like an absent value.</summary>
internal readonly record struct ExportedCell(Layout Type, JsonNode? Value, bool IsJsonNull);
