using System.Globalization;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.OpenApi;
using static Dike.OpenApi.Schemas;

namespace Dike.OpenApi;

/// <summary>Describes Dike's errors. A status that the app has described keeps its description.</summary>
internal static class ProblemResponses
{
    public const string Name = "DikeProblem";

    public static void Add(OpenApiOperation operation, OpenApiOperationTransformerContext context, int[] more)
    {
        DikeProblemDetailsOptions options = context.ApplicationServices.GetRequiredService<IOptions<DikeProblemDetailsOptions>>().Value;
        context.Document!.AddComponent<IOpenApiSchema>(Name, Problem());
        operation.Responses ??= [];
        foreach (int status in more.Concat([400, 422, 500, 503, 504]).Concat(options.RejectionStatusCodes.Values).Order())
        {
            operation.Responses.TryAdd(status.ToString(CultureInfo.InvariantCulture), new OpenApiResponse
            {
                Description = status == 422 ? "Rejected" : ReasonPhrases.GetReasonPhrase(status),
                Content = Content("application/problem+json", new OpenApiSchemaReference(Name, context.Document)),
                Headers = status is not (503 or 504) ? null : new Dictionary<string, IOpenApiHeader>
                {
                    ["Retry-After"] = new OpenApiHeader { Description = "Seconds. Present only if a retry is safe.", Schema = Scalar("Int32") },
                },
            });
        }
    }

    private static OpenApiSchema Problem()
    {
        OpenApiSchema outcome = Choice(Enum.GetNames<Outcome>());
        outcome.Description = "Whether the command was applied. After Unknown, repeat it only with the same Idempotency-Key.";
        OpenApiSchema problem = ObjectOf(
            ("type", Text()), ("title", Text()), ("status", Scalar("Int32")), ("detail", Text()), ("code", Text()), ("outcome", outcome));
        Optional("rejectionCode", "The handler's code, if code is CommandRejected.");
        Optional("uniqueName", "Which unique value is taken, if rejectionCode is unique-taken.");
        Optional("place", "The part of the request that is wrong, if code is InvalidRequest.");
        problem.Properties!["errors"] = new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            AdditionalProperties = ListOf(Text()),
            Description = "The messages of the broken validation attributes, by place.",
        };
        return problem;

        void Optional(string name, string text) => problem.Properties![name] = new OpenApiSchema { Type = JsonSchemaType.String, Description = text };
    }
}
