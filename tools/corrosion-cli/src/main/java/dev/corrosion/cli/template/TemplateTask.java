package dev.corrosion.cli.template;

import dev.corrosion.CorrosionException;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.catalog.CatalogViews;
import dev.corrosion.internal.BackOff;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Template with its target.
 *
 * @param source template
 * @param target file to write
 * @param command shell command to run after a change; empty for none
 */
public record TemplateTask(Path source, Path target, String command) {

    /** Time in which further changes are rendered together with the first one. */
    private static final long SETTLING_MILLIS = 50;

    /** Default of the time after which the command is killed. */
    public static final int COMMAND_TIMEOUT_SECONDS = 60;

    private static final BackOff RETRY = new BackOff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private static final Logger log = LoggerFactory.getLogger(TemplateTask.class);

    /**
     * Parses {@code TEMPLATE:TARGET} or {@code TEMPLATE:TARGET:COMMAND}.
     *
     * @throws CorrosionException if the text has another form
     */
    public static TemplateTask parse(String text) {
        String[] parts = split(text, File.separatorChar == '\\');
        if (parts.length < 2 || parts[0].isBlank() || parts[1].isBlank()) {
            throw new CorrosionException(
                    "'" + text + "' is not of the form TEMPLATE:TARGET or TEMPLATE:TARGET:COMMAND");
        }
        return new TemplateTask(Path.of(parts[0]), Path.of(parts[1]), parts.length > 2 ? parts[2] : "");
    }

    /** Splits at the first two colons, except those of drives, as in {@code C:\nginx.conf}. */
    static String[] split(String text, boolean hasDrives) {
        return text.split(hasDrives ? "(?<!^[A-Za-z]|:[A-Za-z]):|:(?![\\\\/])" : ":", 3);
    }

    /** Refuses a task that would overwrite its template, or what another template has written. */
    public static void requireOwnTargets(List<TemplateTask> tasks) throws IOException {
        Map<Path, Path> sources = new HashMap<>();
        for (TemplateTask task : tasks) {
            Path source = realPath(task.source);
            Path target = realPath(task.target);
            if (target.equals(source)
                    || !sources.computeIfAbsent(target, file -> source).equals(source)) {
                throw new CorrosionException(task.target
                        + " is its template or the target of another one; give each target a file of its own");
            }
        }
    }

    private static Path realPath(Path file) throws IOException {
        Path path = RenderedFile.followLinks(file);
        Path directory = path.getParent();
        return directory != null && Files.isDirectory(directory)
                ? directory.toRealPath().resolve(path.getFileName())
                : path;
    }

    /**
     * Renders the file once.
     *
     * @param timeout time after which the command is killed; zero for never
     * @return whether the command, if there is one, has succeeded
     * @throws CorrosionException if the template is invalid or a query fails; the file is unchanged
     */
    public boolean renderOnce(CorrosionClient client, Duration timeout) throws IOException, InterruptedException {
        write(new TemplateRenderer(
                source, target, query -> client.query(CatalogViews.withRefusals(query, client::refusedPorts))));
        return reload(timeout);
    }

    /** Like {@link #renderOnce}, now and after each change of its data, until the thread is interrupted. Repeats what has failed. */
    public void follow(CorrosionClient client, Duration timeout) throws IOException, InterruptedException {
        Semaphore changes = new Semaphore(0);
        try (LiveResults results = new LiveResults(client, changes::release)) {
            TemplateRenderer renderer = new TemplateRenderer(source, target, results::get);
            write(renderer); // an error in the template ends the command at the start only
            boolean rendered = true;
            long retries = 0;
            while (true) {
                results.forgetUnused();
                if (reload(timeout) && rendered) {
                    retries = 0;
                    changes.acquire();
                } else if (!changes.tryAcquire(RETRY.after(retries).toSeconds(), TimeUnit.SECONDS)) {
                    retries++;
                }
                TimeUnit.MILLISECONDS.sleep(SETTLING_MILLIS);
                changes.drainPermits();
                rendered = renderAgain(renderer);
            }
        }
    }

    private boolean renderAgain(TemplateRenderer renderer) {
        try {
            write(renderer);
            return true;
        } catch (CorrosionException | IOException e) {
            log.error("Failed to render {}; it keeps its content until an attempt succeeds: {}", target, reason(e));
            return false;
        }
    }

    private void write(TemplateRenderer renderer) throws IOException {
        if (RenderedFile.of(target).replace(renderer.render(), !command.isBlank())) {
            log.info("Rendered {}", target);
            if (renderer.changedValues() > 0) { // the command line shows only errors; the values may be passwords
                log.error(
                        "Characters that could change the meaning of {} were replaced by _ in {} of its values;"
                                + " write values that you trust with '| raw'",
                        target,
                        renderer.changedValues());
            }
        }
    }

    /** Runs the command if it is due. Returns false if it still is. */
    private boolean reload(Duration timeout) throws InterruptedException {
        Optional<String> failure = Optional.empty();
        try {
            RenderedFile file = RenderedFile.of(target);
            if (!command.isBlank() && file.isReloadDue()) {
                failure = ShellCommand.run(command, timeout);
                if (failure.isEmpty()) {
                    file.reloaded();
                }
            }
        } catch (CorrosionException | IOException e) {
            failure = Optional.of("failed: " + reason(e));
        }
        failure.ifPresent(
                how -> log.error("Command '{}' for {} {}; it stays due until it succeeds", command, target, how));
        return failure.isEmpty();
    }

    /** The message of an exception of the file system is often just the path. */
    private static String reason(Exception failure) {
        return failure instanceof IOException ? failure.toString() : String.valueOf(failure.getMessage());
    }
}
