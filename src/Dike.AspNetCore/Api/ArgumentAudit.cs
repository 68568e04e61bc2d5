using Dike.AspNetCore.Access;
using Dike.AspNetCore.Binding;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;

namespace Dike.AspNetCore.Api;

/// <summary>
/// Refuses at the start a route that confines its caller to some keys, while an argument could name any other. It never judges by names: the app
/// decides about each value that could become a key or the value of a look-up.
/// </summary>
internal sealed class ArgumentAudit(ApiMachine machine, DikeApiBuilder api, ApiStartup startup)
{
    private const int MostNamed = 12;

    private readonly Lazy<MachineCode> _code = new(() => new(machine.Type));

    public void Check(ApiRoute route, string name)
    {
        bool isConfined = api.KeyTemplate is not null || (route.PolicyMayReadKey && !api.AllowsAllKeys);
        if (!isConfined || route.Method is not { Contract.IsQueryOfKey: false } method || FindReach(method) is not var (reason, hasNumbers))
        {
            return;
        }

        string[] open =
        [
            .. method.AllParameters.Where(IsChosenByCaller)
                .SelectMany(one => method.Keys.FindOpen(one, type => ArgumentPlace.IsText(type) || (hasNumbers && ArgumentPlace.IsNumber(type))))
                .Distinct().Take(MostNamed),
        ];
        machine.Require(
            open.Length == 0,
            $"the caller of {name} could name another tenant's key in '{string.Join("', '", open)}', because {reason}. Decide about each. "
            + "KeyArgument(\"name\") puts the prefix of KeyFrom before a key, and ArgumentFrom fills it from the user. AllowAnyValue(\"name\") "
            + "says that it is no key, or that any key is meant"
            + (api.KeyTemplate is null ? ". If the route's policy never reads the key, call AllowAllKeys()" : ""));
    }

    private static bool ReturnsText(MachineContract contract, MethodContract method)
    {
        MachineSchema schema = contract.Schema;
        Layout result = new LayoutReader(schema, schema).Result(schema.Sheet.Find(LineKind.Command, method.Name)!);
        return WebJson.Reach(result).Any(ArgumentPlace.IsText);
    }

    /// <summary>Why its arguments can reach other keys, and whether numbers can too. Null if they cannot.</summary>
    private (string Reason, bool HasNumbers)? FindReach(ApiMethod method)
    {
        if (method.Contract.IsProcedure)
        {
            return ($"{method.Contract.Name} is a procedure", true);
        }

        if (_code.Value.Sender is { } sender)
        {
            return (sender, _code.Value.MakesKeysOfNumbers);
        }

        IEnumerable<string> readers =
            from owner in startup.Contracts.SelectMany(mapped => mapped.ReachedMachines.Prepend(mapped))
            from procedure in owner.Procedures
            where procedure.Uses.Any(use => use.Machine == machine.Contract && use.Method is { } called && ReturnsText(use.Machine, called))
            select $"the procedure {owner.Name}.{owner.Find(procedure.Tag)!.Name} reads what {machine.Type.Name} stores";
        return readers.FirstOrDefault() is { } reader ? (reader, false) : null;
    }

    /// <summary>A template confines a value if it begins with the user, or with the tenant of <c>KeyFrom</c>.</summary>
    private bool IsChosenByCaller(ApiParameter parameter)
    {
        if (parameter.Template is not { } template)
        {
            return parameter.Part.Refusal is null;
        }

        // Without KeyFrom, the policy sees all route parameters.
        return api.KeyTemplate is not null && template.Sources is [string first, ..] && template.RouteParameters.Contains(first)
            && !template.BeginsLike(machine.Key);
    }
}
