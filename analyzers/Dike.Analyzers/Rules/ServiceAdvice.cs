using Dike.Analyzers.Order;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>What to write in the place of an injected service, as the end of a message. Empty for a type that looks like data.</summary>
internal static class ServiceAdvice
{
    public const string Outbox =
        "; to call another machine, send a message with context.Send, and to notify other code, publish an event with context.Publish";

    private static readonly string[] Suffixes = ["Client", "Service", "Repository", "Context", "Factory", "Provider", "Sender", "Connection"];

    public static string For(ITypeSymbol type) => ForKnown(type) ?? type switch
    {
        _ when SequenceTypes.IsCollection(type) || type is { ContainingAssembly.Name: "Dike", TypeKind: TypeKind.Class } => "",
        _ when type.TypeKind == TypeKind.Interface || Array.Exists(Suffixes, suffix => type.Name.EndsWith(suffix, StringComparison.Ordinal)) =>
            $"; if it is a service, remove it and call reply.Services.GetRequiredService<{NameOf(type)}>() in Reply.Then or Reply.From, "
            + "or use effect.Services in an [Effect]",
        _ => "",
    };

    /// <summary>Adds the advice to a problem. A concrete type would not help with a service that is known by its name.</summary>
    public static string AddTo(string problem, ITypeSymbol type) =>
        ForKnown(type) is { } advice ? problem.Replace(ObjectShapes.ConcreteAdvice, "") + advice : problem + For(type);

    public static string ForConstructorsOf(MachineShape machine) => string.Concat(
        machine.Type.InstanceConstructors.SelectMany(constructor => constructor.Parameters).Select(parameter => For(parameter.Type)).Distinct());

    private static string? ForKnown(ITypeSymbol type) => type.Name switch
    {
        "ILogger" or "ILoggerFactory" => "; to log, remove it and use context.Logger of a CommandContext or QueryContext parameter",
        "IConfiguration" or "IConfigurationSection" or "IOptions" or "IOptionsMonitor" or "IOptionsSnapshot" =>
            "; for a setting, remove it and call context.GetSetting on a CommandContext or QueryContext parameter",
        "IDikeClient" or "DikeClient" => Outbox,
        "TimeProvider" => "; for the time, remove it and read context.Time of a CommandContext or QueryContext parameter",
        _ => null,
    };

    private static string NameOf(ITypeSymbol type) =>
        type.WithNullableAnnotation(NullableAnnotation.None).ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
}
