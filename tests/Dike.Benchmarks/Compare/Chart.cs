using System.Globalization;
using System.Text;

namespace Dike.Benchmarks.Compare;

/// <summary>An SVG bar chart of the median write throughput with the most callers.</summary>
internal static class Chart
{
    private const int Left = 260;
    private const int Top = 48;
    private const int LongestBar = 410;
    private const int RowHeight = 28;

    public static string Of(List<Row> rows)
    {
        int callers = rows.Max(row => row.Callers);
        (Scenario Scenario, double Rate)[] bars =
        [
            .. from row in rows
               where row.Callers == callers && row.Scenario is { IsOneNode: false, Load: { IsRead: false, IsTransaction: false } }
               let rate = row.Runs.FigureOf("ops_s").Median
               orderby rate descending
               select (row.Scenario, rate),
        ];
        var svg = new StringBuilder();
        svg.Append(CultureInfo.InvariantCulture, $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="760" height="{Top + (bars.Length * RowHeight) + 8}"
                 font-family="sans-serif" font-size="13">
              <rect width="100%" height="100%" fill="white"/>
              <text x="{Left}" y="28" font-weight="bold">Writes per second, {Tables.Callers(callers)}</text>

            """);
        foreach ((int index, (Scenario scenario, double rate)) in bars.Index())
        {
            string colour = scenario.IsPeer || scenario.Deployment == Deployment.Skeleton ? "#9ca3af" : "#2563eb";
            int y = Top + (index * RowHeight);
            int width = (int)Math.Ceiling(LongestBar * rate / bars[0].Rate);
            svg.Append(CultureInfo.InvariantCulture, $"""
                  <text x="{Left - 8}" y="{y + 15}" text-anchor="end">{scenario.Label}</text>
                  <rect x="{Left}" y="{y}" width="{width}" height="20" fill="{colour}"/>
                  <text x="{Left + width + 6}" y="{y + 15}">{Tables.Number(rate)}</text>

                """);
        }

        return svg.Append("</svg>\n").ToString();
    }
}
