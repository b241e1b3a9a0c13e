package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Member;
import dev.corrosion.SyncState;
import dev.corrosion.build.Project;
import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.foreign.CheckStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each state has one name, which the manual explains. {@link DiagnosisTests} compares what a node shows. */
@NullUnmarked
class StateNamesTests {

    /** Words that would be second names of the states of instances and services. */
    private static final Pattern SYNONYM = Pattern.compile(
            "standby|degraded|last resort|active instance|'(active|available|unavailable)'", Pattern.CASE_INSENSITIVE);

    @Test
    void manualHasATableRowForEachState() throws IOException {
        List<String> names = new ArrayList<>();
        Stream.of(Standing.values(), SyncState.Phase.values())
                .flatMap(Stream::of)
                .forEach(state -> names.add(state.name()));
        Stream.of(Member.State.values(), CheckStatus.values())
                .flatMap(Stream::of)
                .forEach(state -> names.add(state.name().toLowerCase(Locale.ROOT)));
        List<String> lines = lines("docs");

        assertThat(names)
                .filteredOn(name -> lines.stream().noneMatch(line -> line.startsWith("| `" + name + "` |")))
                .as("states that no table explains")
                .isEmpty();
    }

    @Test
    void helpOfTheCommandLineExplainsEachStateOfAnInstance() {
        assertThat(CorrosionCommand.create().getSubcommands().get("services").getUsageMessage())
                .contains(Stream.of(Standing.values()).map(Standing::name).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "docs",
                "extensions/corrosion-console/src/main/resources",
                "libraries/corrosion-client/src/main/java/dev/corrosion/client/diagnosis",
                "sample-app/src/main/resources/static",
                "tools/corrosion-cli/src/main/java"
            })
    void textsHaveNoSecondNameForAState(String place) throws IOException {
        assertThat(lines(place).stream().filter(line -> SYNONYM.matcher(line).find()))
                .as("write UP, SUSPECT, KEPT or OUT")
                .isEmpty();
    }

    private static List<String> lines(String place) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Project.ROOT.resolve(place))) {
            for (Path file : files.filter(path -> path.toString().matches(".*\\.(md|js|html|java)"))
                    .toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        assertThat(lines).as(place).isNotEmpty();
        return lines;
    }
}
