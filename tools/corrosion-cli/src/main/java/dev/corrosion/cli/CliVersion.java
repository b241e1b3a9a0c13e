package dev.corrosion.cli;

import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** Version of the command line, from the manifest of its jar. */
final class CliVersion implements IVersionProvider {

    @Override
    public String[] getVersion() {
        return new String[] {
            "corrosion "
                    + Objects.requireNonNullElse(
                            CliVersion.class.getPackage().getImplementationVersion(), "development build")
        };
    }
}
