using Dike.Cli;

Terminal terminal = Terminal.OfProcess();
return await new CommandLine(terminal, Verbs.All(terminal)).RunAsync(args);
