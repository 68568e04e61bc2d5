using Dike.Cli;
using Dike.Cli.Commands;
using Dike.Testing.Measures;
using Dike.Testing.Simulation;

Terminal terminal = Terminal.OfProcess();

// --help lists them in this order: everyday use, operations, repairs, simulation.
ICliVerb[] verbs =
[
    new DevCommand(terminal), new CallCommand(terminal), new KeysCommand(terminal), new StateCommand(terminal),
    new WatchCommand(terminal), new EventsCommand(terminal), new StatusCommand(terminal),
    new BackupCommand(terminal), new OutboxCommand(terminal), new ConsumersCommand(terminal), new TransactionsCommand(terminal),
    new WorkflowsCommand(terminal), new PurgeCommand(terminal), new ImportCommand(terminal), new ExportCommand(terminal),
    new ContractCommand(terminal), new CertsCommand(terminal),
    .. new ClusterCommands(terminal).Verbs,
    new LogCommand(terminal), new SkipCommand(terminal), new RetryCommand(terminal), new GoOnCommand(terminal), new RecoverCommand(terminal),
    new SimulateCommand(terminal, Simulator.Run, MeasureRun.Run, Environment.CurrentDirectory),
];
return await new CommandLine(terminal, verbs).RunAsync(args);
