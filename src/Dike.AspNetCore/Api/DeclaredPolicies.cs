using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.AspNetCore.Authorization;

namespace Dike.AspNetCore.Api;

/// <summary>Finds <c>[Authorize]</c> on a machine. It is only reported, because a guard that trimming can remove must not be relied on.</summary>
internal static class DeclaredPolicies
{
    private const BindingFlags AllMethods = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The class or method whose attribute asks for more than the endpoint requires, or null.</summary>
    /// <param name="machine">The machine's class.</param>
    /// <param name="method">The name in C# of the method that the route calls, or null.</param>
    /// <param name="metadata">The endpoint's metadata.</param>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A method without metadata is reported only where nothing is trimmed.")]
    public static MemberInfo? FindUnmet(Type machine, string? method, IList<object> metadata)
    {
        IAuthorizeData[] required = metadata.OfType<IAllowAnonymous>().Any() ? [] : [.. metadata.OfType<IAuthorizeData>()];
        MemberInfo[] members = [machine, .. machine.GetMethods(AllMethods).Where(one => one.Name == method)];
        return Array.Find(members, member => !member.GetCustomAttributes(inherit: true).OfType<IAuthorizeData>().All(IsMet));

        bool IsMet(IAuthorizeData declared) => required.Any(
            one => (declared.Policy is null || declared.Policy == one.Policy) && (declared.Roles is null || declared.Roles == one.Roles));
    }
}
