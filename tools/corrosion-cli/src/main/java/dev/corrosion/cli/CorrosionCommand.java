package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.cli.backup.BackupCommand;
import dev.corrosion.cli.backup.RestoreCommand;
import dev.corrosion.cli.config.ConfigCommand;
import dev.corrosion.cli.data.ExportCommand;
import dev.corrosion.cli.data.ImportCommand;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.internal.BuildVersion;
import dev.corrosion.internal.NoAgentException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command {@code corrosion}. */
@Command(
        name = "corrosion",
        mixinStandardHelpOptions = true,
        description = "Reads, changes and watches the data of a Corrosion node.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            QueryCommand.class,
            ExecCommand.class,
            WatchCommand.class,
            StatusCommand.class,
            MembersCommand.class,
            ServicesCommand.class,
            ListenersCommand.class,
            TablesCommand.class,
            SubscriptionsCommand.class,
            ConfigCommand.class,
            ImportCommand.class,
            ExportCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            TemplateCommand.class,
            ReloadCommand.class,
            TlsCommand.class,
            GenerateCompletion.class
        },
        footer = {
            "",
            "Exit codes: 0 success, 1 failure, 2 invalid arguments, 3 the node has a problem (status).",
            "Options can also be set in ~/.corrosion.properties, for example agent=http://127.0.0.1:8788",
            "",
            "`corrosion agent` starts an agent."
        })
public final class CorrosionCommand implements Runnable {

    private static final String VERSION = BuildVersion.seenBy(CorrosionCommand.class);

    /** Exit code of {@code status} if the node has a problem. */
    static final int PROBLEM = 3;

    /** Exit code of other programs that SIGPIPE ends. */
    private static final int BROKEN_PIPE = 141;

    @Spec
    private @Nullable CommandSpec spec;

    /** Runs the command and ends the process. */
    public static void main(String[] arguments) {
        System.setOut(new PrintStream(new StandardOutput(), true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
        int status = create().setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8))
                .execute(arguments);
        if (status == 0) {
            keepClassArchive();
        }
        System.exit(status);
    }

    /** Tells the start script, whose process the JVM has taken over, that the class archive of this run is worth keeping. */
    private static void keepClassArchive() {
        String file = System.getProperty("corrosion.cli.success-file");
        if (file != null) {
            try {
                Files.write(Path.of(file), new byte[0]);
            } catch (IOException e) {
                // the next run creates the archive again
            }
        }
    }

    static CommandLine create() {
        CommandLine line = new ArgumentParser(new CorrosionCommand());
        line.setExecutionStrategy(CorrosionCommand::execute);
        line.setDefaultValueProvider(new DefaultOptions());
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setExecutionExceptionHandler(CorrosionCommand::failed);
        line.setParameterExceptionHandler(CorrosionCommand::misused);
        Objects.requireNonNull(line.getSubcommands().get("generate-completion"))
                .getCommandSpec()
                .usageMessage()
                .hidden(true);
        shareVersion(line);
        return line;
    }

    /** Lets --version work after a command, too. */
    private static void shareVersion(CommandLine line) {
        line.getCommandSpec().version("corrosion " + VERSION);
        line.getSubcommands().values().forEach(CorrosionCommand::shareVersion);
    }

    /** Runs a command or prints help, and fails unless all output was written. */
    private static int execute(ParseResult arguments) {
        CommandLine line = arguments.commandSpec().commandLine();
        try {
            int status = new RunLast().execute(arguments);
            line.getOut().flush();
            return status;
        } catch (StandardOutput.Failure e) {
            throw new ExecutionException(line, e.toString(), e);
        }
    }

    @Override
    public void run() {
        if (spec != null) {
            spec.commandLine().usage(spec.commandLine().getOut());
        }
    }

    /** Prints the message of an error instead of a stack trace. */
    private static int failed(Exception failure, CommandLine line, @Nullable ParseResult result) throws Exception {
        if (failure instanceof StandardOutput.Failure output && output.isBrokenPipe()) {
            return BROKEN_PIPE;
        }
        boolean expected = failure instanceof CorrosionException
                || failure instanceof IOException
                || failure instanceof UncheckedIOException
                || failure instanceof StandardOutput.Failure
                || failure instanceof IllegalArgumentException;
        if (!expected) {
            throw failure;
        }
        line.getErr().println("corrosion: " + Terminal.printable(message(failure)));
        return line.getCommandSpec().exitCodeOnExecutionException();
    }

    /** Adds the cause to exceptions of the file system, most of which have only the path as their message. */
    private static String message(Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause != null && cause.toString().equals(failure.getMessage())) {
            return message(cause);
        } else if (failure instanceof FileSystemException file && file.getReason() == null) {
            return file.getMessage() + ": " + reason(file);
        } else if (failure instanceof NoAgentException noAgent) {
            return noAgent.messageFor("--agent");
        }
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    private static String reason(FileSystemException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        return failure instanceof FileAlreadyExistsException
                ? "it exists already"
                : failure.getClass().getSimpleName();
    }

    /** Prints the error and how to get help, instead of the whole usage. */
    private static int misused(ParameterException failure, String[] arguments) {
        CommandLine line = failure.getCommandLine();
        PrintWriter err = line.getErr();
        err.println("corrosion: " + failure.getMessage());
        UnmatchedArgumentException.printSuggestions(failure, err);
        err.println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
        return line.getCommandSpec().exitCodeOnInvalidInput();
    }
}
