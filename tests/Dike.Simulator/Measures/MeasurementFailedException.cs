namespace Dike.Testing.Measures;

/// <summary>A cluster under measurement did what it must not: there is nothing to measure until that is mended.</summary>
internal sealed class MeasurementFailedException(string message) : Exception(message);
