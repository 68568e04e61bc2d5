using Microsoft.CodeAnalysis;

namespace Dike.Generators.Failures;

/// <summary>
/// Builds a generator's pipeline so that an exception is an error. The compiler only warns of a failed generator (CS8785), and drops its output.
/// Raising that warning to an error would also fail the build for generators that are not Dike's.
/// </summary>
/// <param name="context">The pipeline.</param>
/// <param name="generator">The generator's name, for the error.</param>
internal sealed class GuardedSteps(IncrementalGeneratorInitializationContext context, string generator)
{
    /// <summary>A step that fails gives the <paramref name="fallback"/>.</summary>
    public IncrementalValueProvider<TOut> Select<TIn, TOut>(
        IncrementalValueProvider<TIn> source, Func<TIn, CancellationToken, TOut> step, TOut fallback)
    {
        IncrementalValueProvider<Outcome<TOut>> outcomes = source.Select((input, cancellation) => Run(step, input, cancellation));
        context.RegisterSourceOutput(outcomes.SelectMany(static (outcome, _) => outcome.Failures), Report);
        return outcomes.Select((outcome, _) => outcome.Failure is null ? outcome.Value : fallback);
    }

    /// <summary>An item for which the step fails is left out.</summary>
    public IncrementalValuesProvider<TOut> Select<TIn, TOut>(IncrementalValuesProvider<TIn> source, Func<TIn, CancellationToken, TOut> step)
    {
        IncrementalValuesProvider<Outcome<TOut>> outcomes = source.Select((input, cancellation) => Run(step, input, cancellation));
        context.RegisterSourceOutput(outcomes.SelectMany(static (outcome, _) => outcome.Failures), Report);
        return outcomes.Where(static outcome => outcome.Failure is null).Select(static (outcome, _) => outcome.Value);
    }

    /// <summary>A step that fails gives no items.</summary>
    public IncrementalValuesProvider<TOut> SelectMany<TIn, TOut>(
        IncrementalValueProvider<TIn> source, Func<TIn, CancellationToken, IEnumerable<TOut>> step) =>
        Select<TIn, TOut[]>(source, (input, cancellation) => [.. step(input, cancellation)], []).SelectMany(static (items, _) => items);

    public void Output<T>(IncrementalValuesProvider<T> source, Action<SourceProductionContext, T> write) =>
        context.RegisterSourceOutput(source, Guard(write));

    /// <summary>Output that declares nothing which the user's code names, so that editors can skip it.</summary>
    public void ImplementationOutput<T>(IncrementalValueProvider<T> source, Action<SourceProductionContext, T> write) =>
        context.RegisterImplementationSourceOutput(source, Guard(write));

    private static Outcome<TOut> Run<TIn, TOut>(Func<TIn, CancellationToken, TOut> step, TIn input, CancellationToken cancellation)
    {
        try
        {
            return new(step(input, cancellation), null);
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            return new(default!, FailureText.Of(failure));
        }
    }

    private Action<SourceProductionContext, T> Guard<T>(Action<SourceProductionContext, T> write) => (output, input) =>
    {
        try
        {
            write(output, input);
        }
        catch (Exception failure) when (!output.CancellationToken.IsCancellationRequested)
        {
            Report(output, FailureText.Of(failure));
        }
    };

    private void Report(SourceProductionContext output, string failure) => output.ReportDiagnostic(Diagnostic.Create(
        FailureText.Id,
        "Dike.Shape",
        $"Dike's {generator} has failed, so this project lacks generated code. Report this to Dike's maintainers. {failure}",
        DiagnosticSeverity.Error,
        defaultSeverity: DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        warningLevel: 0,
        customTags: [WellKnownDiagnosticTags.NotConfigurable]));

    private sealed record Outcome<T>(T Value, string? Failure)
    {
        public string[] Failures => Failure is null ? [] : [Failure];
    }
}
