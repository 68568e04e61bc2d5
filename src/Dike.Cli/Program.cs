using Dike.Cli;
using Dike.Cli.Commands;
using Dike.Testing.Measures;
using Dike.Testing.Simulation;

Terminal terminal = Terminal.OfProcess();
ICliVerb[] verbs =
[
    new SimulateCommand(terminal, Simulator.Run, MeasureRun.Run, Environment.CurrentDirectory), new LogCommand(terminal), new SkipCommand(terminal), new RetryCommand(terminal), new GoOnCommand(terminal),
    new StatusCommand(terminal), new RecoverCommand(terminal), new ContractCommand(terminal), new CertsCommand(terminal),
    new BackupCommand(terminal), new TransactionsCommand(terminal), new CallCommand(terminal), new DevCommand(terminal),
    new OutboxCommand(terminal), new ConsumersCommand(terminal), new WatchCommand(terminal), new EventsCommand(terminal),
    .. new ClusterCommands(terminal).Verbs,
];
return await new CommandLine(terminal, verbs).RunAsync(args);
