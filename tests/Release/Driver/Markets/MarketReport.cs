using Dike.Workflows;

namespace Dike.Release;

/// <summary>Describes the stored markets in lines of text. It changes nothing, so each build must give the lines of the release.</summary>
internal static class MarketReport
{
    public static async Task<string[]> ReadAsync(IDikeClient client)
    {
        List<string> lines = [];
        foreach (MarketStage stage in MarketStage.All)
        {
            await AddAsync("ware", MarketStage.Wares, async key => $"{await client.Ware(key).ReadAsync()}");
            await AddAsync("receipt", MarketStage.Receipts, key => ReceiptAsync(client.Receipt(key)));
            await AddAsync("purse", MarketStage.Purses, async key => $"{await client.Purse(key).BalanceAsync()}");
            await AddAsync("voucher", ["voucher"], async key => $"{await client.Voucher(key).ValueAsync()}");
            await AddAsync("folder", MarketStage.Folders, key => client.Folder(key).PathAsync());
            await AddAsync("seating", MarketStage.Seatings, key => SeatingAsync(client.Seating(key)));
            await AddAsync("loan", MarketStage.Loans, async key => $"{(await client.Loan(key).StatusAsync()).Phase}");
            lines.Add($"audit of {stage.Name}: {await client.Receipt(stage.Name).AuditAsync(stage["buyer"], stage["jam"])}");
            lines.Add($"owner of {stage.Name}/bills: {await client.FolderPartitions().OwnerOfPathAsync(stage.Name, "bills")}");

            async Task AddAsync(string machine, string[] roles, Func<string, Task<string>> read)
            {
                foreach (string key in roles.Select(role => stage[role]))
                {
                    lines.Add($"{machine} {key}: {await read(key)}");
                }
            }
        }

        foreach (string ring in (string[])[nameof(Purse), nameof(Voucher), nameof(Seating), nameof(Loan)])
        {
            lines.AddRange(await FairReport.DeadLettersAsync(client, ring));
        }

        return [.. lines.Order(StringComparer.Ordinal)];
    }

    private static async Task<string> ReceiptAsync(IReceipt receipt)
    {
        (int cents, int[] lines, Guid id) = await receipt.ReadAsync();
        return $"{cents} for [{string.Join(", ", lines)}], id {id}";
    }

    private static async Task<string> SeatingAsync(ISeating seating)
    {
        (WorkflowStatus status, string? result) = await seating.ResultAsync();
        return $"{status.Phase} in seat '{await seating.StateAsync()}' with '{result}'";
    }
}
