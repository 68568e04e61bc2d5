using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Dike.AspNetCore.Access;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;

namespace Dike.AspNetCore.Api;

/// <summary>Finds <c>[Authorize]</c> on a machine. It guards nothing there, because C# callers and messages have no user.</summary>
internal static class DeclaredPolicies
{
    /// <summary>What trimming must keep of a machine.</summary>
    public const DynamicallyAccessedMemberTypes Methods = DynamicallyAccessedMemberTypes.AllMethods;

    private const BindingFlags AllMethods =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.FlattenHierarchy;

    /// <summary>The class or method whose attribute asks for more than the endpoint requires, or null.</summary>
    /// <param name="machine">The machine's class.</param>
    /// <param name="method">The name in C# of the method that the route calls, or null.</param>
    /// <param name="isOfWorkflow">Whether that method is generated for the machine's workflow.</param>
    /// <param name="guards">The endpoint's metadata for authorization. Empty if it allows anonymous callers.</param>
    /// <param name="policy">What those require.</param>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The type parameter of MapDike keeps the methods.")]
    public static MemberInfo? FindUnmet(Type machine, string? method, bool isOfWorkflow, object[] guards, RoutePolicy policy)
    {
        MemberInfo[] members = [machine, .. machine.GetMethods(AllMethods).Where(IsCalled)];
        return Array.Find(members, member => !member.GetCustomAttributes(inherit: true).All(IsMet));

        bool IsCalled(MethodInfo one) => one.Name == method || (isOfWorkflow && one.IsDefined(typeof(Workflows.WorkflowAttribute)));

        bool IsMet(object attribute) => attribute switch
        {
            IAuthorizationRequirementData => guards.Contains(attribute),
            IAuthorizeData declared => guards.Length > 0 && Meets(declared, guards, policy),
            _ => true,
        };
    }

    private static bool Meets(IAuthorizeData declared, object[] guards, RoutePolicy policy)
    {
        string[] roles = RoutePolicy.Split(declared.Roles);
        string[] schemes = RoutePolicy.Split(declared.AuthenticationSchemes);
        bool hasPolicy = declared.Policy is null || guards.OfType<IAuthorizeData>().Any(one => one.Policy == declared.Policy);
        bool hasRoles = roles.Length == 0 || policy.Own.OfType<RolesAuthorizationRequirement>().Any(one => one.AllowedRoles.All(roles.Contains));
        bool hasSchemes = schemes.Length == 0 || (policy.Schemes.Count > 0 && policy.Schemes.All(schemes.Contains));
        return hasPolicy && hasRoles && hasSchemes;
    }
}
