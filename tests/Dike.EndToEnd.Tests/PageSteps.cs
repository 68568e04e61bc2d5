using Dike.TestCluster.Tests.Web;
using PuppeteerSharp;

namespace Dike.EndToEnd.Tests;

internal static class PageSteps
{
    public static async Task ShowsAsync(IPage page, string selector, string text = "") => await page.WaitForFunctionAsync(
        "(selector, text) => document.querySelector(selector)?.textContent.includes(text)",
        new WaitForFunctionOptions { PollingInterval = 50, Timeout = Chromium.TimeoutMs },
        selector,
        text);

    /// <summary>Clicks by script, because the page replaces its buttons at every change.</summary>
    public static async Task ClickAsync(IPage page, string selector, string text = "")
    {
        await ShowsAsync(page, selector + ":enabled", text);
        await page.EvaluateFunctionAsync("selector => document.querySelector(selector).click()", selector);
    }
}
