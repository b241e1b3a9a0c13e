package dev.corrosion.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Parses arguments so that each arrives as it was typed, and options may stand before their command. */
final class ArgumentParser extends CommandLine {

    ArgumentParser(Object command) {
        super(command);
        setExpandAtFiles(false);
    }

    @Override
    public ParseResult parseArgs(String... arguments) {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].indexOf('\uFFFD') >= 0) { // what the JVM makes of bytes that it cannot decode
                throw new ParameterException(
                        this,
                        "argument " + (i + 1) + " is not valid in the encoding of the locale, "
                                + System.getProperty("native.encoding")
                                + ": pass UTF-8, and set LC_ALL to a locale with UTF-8 from 'locale -a'");
            }
        }
        ParseResult result = super.parseArgs(commandsFirst(List.of(arguments)).toArray(String[]::new));
        if (result.asCommandLineList().stream()
                .anyMatch(line -> line.isUsageHelpRequested() || line.isVersionHelpRequested())) {
            for (String argument : arguments) {
                if (argument.matches("(?s)-[hV]+[^hV].*")) { // taken for -h, it would do nothing and succeed
                    throw new ParameterException(
                            this, "Unknown option: '" + argument + "'. Write -- before values that begin with -");
                }
            }
        }
        for (ParseResult above = result; above.hasSubcommand(); above = above.subcommand()) {
            for (OptionSpec option : above.matchedOptions()) {
                if (!option.usageHelp() && !option.versionHelp()) { // in a form like -aURL; it would have no effect
                    throw new ParameterException(
                            this,
                            option.longestName() + " must come after '"
                                    + above.subcommand().commandSpec().name() + "'");
                }
            }
        }
        return result;
    }

    private List<String> commandsFirst(List<String> arguments) {
        List<String> ordered = new ArrayList<>(arguments);
        CommandLine command = this;
        int commands = 0;
        int at = 0;
        while (at < arguments.size() && !command.getSubcommands().isEmpty()) {
            String argument = arguments.get(at);
            CommandLine below = command.getSubcommands().get(argument);
            if (below != null) {
                ordered.add(commands++, ordered.remove(at++));
                command = below;
            } else {
                OptionSpec option = option(command, argument.split("=", 2)[0]);
                if (option == null || option.usageHelp() || option.versionHelp()) {
                    break;
                }
                at += argument.contains("=") ? 1 : 1 + option.arity().min();
            }
        }
        return ordered;
    }

    /** Finds an option of the command or of one below it. */
    private static @Nullable OptionSpec option(CommandLine command, String name) {
        OptionSpec own = command.getCommandSpec().optionsMap().get(name);
        return own != null
                ? own
                : command.getSubcommands().values().stream()
                        .map(below -> option(below, name))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }
}
