using System.Text.Json.Nodes;
using Dike.Client;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Dike.AspNetCore.Errors;

/// <summary>What an HTTP caller learns about one of Dike's exceptions.</summary>
internal sealed record ErrorResponse(ProblemDetails Problem, int? RetryAfterSeconds)
{
    /// <summary>Returns null for an exception that is not Dike's.</summary>
    public static ErrorResponse? Of(Exception exception, DikeProblemDetailsOptions options, bool isDevelopment)
    {
        ErrorResponse? response = exception switch
        {
            DikeException error => new(Describe(error.Code, error.Outcome, error.IsTransient), RetryAfter(error)),
            DikeCanceledException error => new(Describe(DikeErrorCode.Canceled, error.Outcome, isTransient: false), null),
            IdempotencyHeaderException error => new(Describe(error), null),
            InvalidRequestException error => new(Describe(error), null),
            AppCodeException error => new(Describe(error), null),
            ArgumentException { ParamName: { } place } error when PageErrors.IsMarked(error) =>
                new(Describe(new InvalidRequestException(place, error.Message)), null),
            _ => null,
        };
        if (response is not null && exception is CommandRejectedException rejection)
        {
            response.Problem.Type = "urn:dike:rejection:" + Uri.EscapeDataString(rejection.RejectionCode);
            response.Problem.Detail = rejection.RejectionMessage ?? $"The request was rejected: {rejection.RejectionCode}.";
            if (!isDevelopment && rejection.RejectionCode == "cannot-resume")
            {
                // The engine's message names steps, and can quote an exception.
                response.Problem.Detail = "The workflow cannot resume.";
            }

            if (rejection.UniqueName is { } unique)
            {
                // Dike's message names a key and its private members.
                response.Problem.Detail = $"The value of '{unique}' is taken.";
                response.Problem.Extensions["uniqueName"] = unique;
            }

            response.Problem.Extensions["rejectionCode"] = rejection.RejectionCode;
            if (options.RejectionStatusCodes.TryGetValue(rejection.RejectionCode, out int status))
            {
                response.Problem.Status = status;
            }
        }
        else if (isDevelopment)
        {
            // Dike's messages name nodes, addresses, keys and the handler's exception.
            response?.Problem.Detail = exception.Message;
        }

        CommandId id = (exception as DikeException)?.CommandId ?? (exception as DikeCanceledException)?.CommandId ?? CommandId.None;
        if (id != CommandId.None)
        {
            response?.Problem.Detail = response.Problem.Detail?.Replace(id.ToString(), "(hidden)", StringComparison.Ordinal);
        }

        return response;
    }

    /// <summary>The answer to a request in which another command was applied, or may have been. A plain retry could apply that one twice.</summary>
    public ErrorResponse AfterOtherCommand()
    {
        if (!Equals(Problem.Extensions["outcome"], nameof(Outcome.Applied)))
        {
            Problem.Extensions["outcome"] = nameof(Outcome.Unknown);
        }

        const string Partly = "A part of the request may have been applied.";
        Problem.Detail = Problem.Detail?.Replace(ErrorText.Words(Outcome.NotApplied), Partly, StringComparison.Ordinal)
            .Replace(ErrorText.Unchanged, Partly, StringComparison.Ordinal);
        return this with { RetryAfterSeconds = null };
    }

    /// <summary>The problem as a part of another answer.</summary>
    public JsonObject ToJson() => new(Problem.Extensions.Select(one => KeyValuePair.Create(one.Key, (JsonNode?)(string?)one.Value)))
    {
        ["type"] = Problem.Type,
        ["title"] = Problem.Title,
        ["status"] = Problem.Status,
        ["detail"] = Problem.Detail,
    };

    private static ProblemDetails Describe(IdempotencyHeaderException error) => new()
    {
        Type = "urn:dike:error:InvalidIdempotencyKey",
        Status = error.StatusCode,
        Title = "The request needs a valid idempotency key.",
        Detail = error.Message,
        Extensions = { ["code"] = "InvalidIdempotencyKey", ["outcome"] = nameof(Outcome.NotApplied) },
    };

    private static ProblemDetails Describe(InvalidRequestException error)
    {
        // Forms find the member "errors" where ASP.NET Core's own validation has it.
        ProblemDetails problem = error.Faults.Count == 0 ? new ProblemDetails() : new HttpValidationProblemDetails(
            error.Faults.GroupBy(one => one.Place, one => one.Message).ToDictionary(place => place.Key, place => place.ToArray()));
        problem.Type = "urn:dike:error:InvalidRequest";
        problem.Status = error.StatusCode;
        problem.Title = "The request is invalid.";
        problem.Detail = error.Message;
        problem.Extensions["code"] = "InvalidRequest";
        problem.Extensions["outcome"] = nameof(Outcome.NotApplied);
        problem.Extensions["place"] = error.Place;
        return problem;
    }

    private static ProblemDetails Describe(AppCodeException error)
    {
        var problem = new ProblemDetails
        {
            Type = "urn:dike:error:AppCodeFailed",
            Status = Status500InternalServerError,
            Title = error.Place is null ? "The answer cannot be written." : "The arguments cannot be read.",
            Detail = ErrorText.Words(error.Outcome),
            Extensions = { ["code"] = "AppCodeFailed", ["outcome"] = error.Outcome.ToString() },
        };
        if (error.Place is not null)
        {
            problem.Extensions["place"] = error.Place;
        }

        return problem;
    }

    private static ProblemDetails Describe(DikeErrorCode code, Outcome outcome, bool isTransient)
    {
        (int status, string title) = code switch
        {
            DikeErrorCode.CommandRejected => (Status422UnprocessableEntity, "The request was rejected."),
            DikeErrorCode.Unavailable => (Status503ServiceUnavailable, "The service is unavailable."),
            DikeErrorCode.Overloaded => (Status503ServiceUnavailable, "The service is overloaded."),
            DikeErrorCode.PartitionsFailed when isTransient => (Status503ServiceUnavailable, "Some data is unavailable."),
            DikeErrorCode.Cursor => (Status410Gone, "The feed cannot continue from this cursor."),
            DikeErrorCode.Aborted => (isTransient ? Status503ServiceUnavailable : Status409Conflict, "The request was aborted."),
            DikeErrorCode.SessionExpired => (isTransient ? Status503ServiceUnavailable : Status409Conflict, "The command id has expired."),
            DikeErrorCode.Timeout or DikeErrorCode.Canceled => (Status504GatewayTimeout, "No answer came in time."),

            // Also NotFound and AccessDenied: a missing ring or a refused certificate is the app's fault, not its caller's.
            _ => (Status500InternalServerError, "The request failed."),
        };
        return new ProblemDetails
        {
            Type = $"urn:dike:error:{code}",
            Status = status,
            Title = title,
            Detail = ErrorText.Words(outcome),
            Extensions = { ["code"] = code.ToString(), ["outcome"] = outcome.ToString() },
        };
    }

    private static int? RetryAfter(DikeException error) => error switch
    {
        // The header invites a plain retry, which could apply these commands twice.
        { Outcome: Outcome.Applied } or DikeTimeoutException { Outcome: Outcome.Unknown, HasIdempotencyKey: false } => null,
        { IsTransient: false } => null,
        DikeOverloadedException overloaded => Math.Max(1, (int)Math.Ceiling(overloaded.RetryAfter.TotalSeconds)),
        _ => 1,
    };
}
