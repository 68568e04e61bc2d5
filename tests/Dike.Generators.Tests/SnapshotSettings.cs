using System.Runtime.CompilerServices;
using DiffEngine;

namespace Dike.Generators.Tests;

/// <summary>Configures Verify. Changed output is written as <c>*.received.cs</c> beside its <c>*.verified.cs</c>, to review and rename.</summary>
internal static class SnapshotSettings
{
    [ModuleInitializer]
    public static void Initialize()
    {
        VerifySourceGenerators.Initialize();
        UseProjectRelativeDirectory("Snapshots");

        // A snapshot has up to thousands of lines, and a test run should open no windows.
        VerifierSettings.OmitContentFromException();
        DiffRunner.Disabled = true;
    }
}
