using System.Globalization;
using Dike.Soak;

const int ShortestSeconds = 30;

try
{
    switch (args)
    {
        case ["node", string directory]:
            await SoakNode.RunAsync(directory);
            return 0;
        case [string text] when int.TryParse(text, CultureInfo.InvariantCulture, out int seconds) && seconds >= ShortestSeconds:
            return await SoakRun.RunAsync(TimeSpan.FromSeconds(seconds)) ? 0 : 1;
        default:
            Console.Error.WriteLine($"Usage: Dike.Soak SECONDS, at least {ShortestSeconds}");
            return 2;
    }
}
catch (Exception error)
{
    // An unhandled exception would abort the process and leave a core dump.
    Console.Error.WriteLine(error);
    return 1;
}
