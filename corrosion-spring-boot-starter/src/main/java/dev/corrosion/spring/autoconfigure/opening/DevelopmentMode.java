package dev.corrosion.spring.autoconfigure.opening;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.OwnDirectory;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;

/** Lets applications on one machine form a cluster if nothing says where their nodes run or whom they trust. */
public final class DevelopmentMode {

    public static final String PROPERTY = "corrosion.development-mode";

    private static final Logger log = LoggerFactory.getLogger(DevelopmentMode.class);
    private static final Path DEFAULT_DIRECTORY = Path.of(CorrosionProperties.DEFAULT_DIRECTORY);
    private static final DataDirectories DIRECTORIES = new DataDirectories(DEFAULT_DIRECTORY);
    private static final List<String> TEST_FRAMEWORKS =
            List.of("org.junit.", "org.testng.", "io.cucumber.", "io.kotest.");

    private final @Nullable Boolean wanted;
    private final boolean hasDirectory;
    private final String mainClass;
    private final String application;
    private final boolean inTest;
    private final boolean dryRun;

    /** Database of the options that were completed for this mode. */
    private volatile @Nullable Path database;

    /** Call it on the thread that starts the application. */
    public DevelopmentMode(Binder binder) {
        this.wanted = binder.bind(PROPERTY, Boolean.class).orElse(null);
        this.hasDirectory =
                binder.bind("corrosion.node.data-directory", String.class).isBound();
        List<StackWalker.StackFrame> callers = StackWalker.getInstance().walk(Stream::toList);
        this.mainClass = callers.stream()
                .filter(frame -> frame.getMethodName().equals("main"))
                .map(StackWalker.StackFrame::getClassName)
                .findFirst()
                .orElse("");
        this.application = binder.bind("spring.application.name", String.class).orElseGet(() -> "application");
        this.inTest = isCalledByTest();
        this.dryRun = EarlyDatabase.isDryRun(binder);
    }

    /** Returns whether a test framework has called the running code. */
    public static boolean isCalledByTest() {
        return StackWalker.getInstance()
                .walk(callers ->
                        callers.anyMatch(frame -> TEST_FRAMEWORKS.stream().anyMatch(frame.getClassName()::startsWith)));
    }

    /** Builds the options; in this mode with a free directory, and with the running nodes as seed nodes. */
    public CorrosionOptions complete(CorrosionOptions.Builder builder) {
        CorrosionOptions options = builder.build();
        if (!appliesTo(options)) {
            return options;
        }
        Path chosen = database(options);
        database = chosen;
        // The seed nodes are known to run, so a new node waits longer for their data than for that of configured ones.
        return builder.database(chosen)
                .waitForSync(Objects.requireNonNullElse(options.waitForSync(), CorrosionOptions.DEFAULT_TIMEOUT))
                .bootstrap(registry(options, chosen).others().stream()
                        .map(node -> "localhost:" + node.address().getPort())
                        .toList())
                .build();
    }

    /** Returns the databases of the running applications and then that of this one; empty if this mode does not apply. */
    public List<Path> databases(CorrosionOptions options) {
        if (!appliesTo(options)) {
            return List.of();
        }
        Path own = database(options);
        return Stream.concat(registry(options, own).others().stream().map(LocalNodes.Node::database), Stream.of(own))
                .toList();
    }

    /** Returns whether {@link #complete} has chosen this mode. */
    public boolean isActive() {
        return database != null;
    }

    /** Returns whether {@link #complete} has chosen this mode for the options. */
    public boolean hasCompleted(CorrosionOptions options) {
        return options.database().equals(database);
    }

    /** Opens a node in this mode, and lists it for the other applications. */
    public Corrosion open(CorrosionOptions options) {
        Path file = options.database();
        if (staysInWorkingDirectory()) {
            log.warn(
                    "Development mode: this application finds only those in the same working directory, because the database in {} was not created in this mode. Set {}=true to share its data with your other applications on this machine, or false to run alone",
                    DEFAULT_DIRECTORY,
                    PROPERTY);
        } else {
            log.info(
                    "Development mode: this application shares services and tables with your other applications on this machine, but not with an agent. Set corrosion.agent to use one, corrosion.cluster.bootstrap and corrosion.security.secret for production, or {}=false to run alone",
                    PROPERTY);
        }
        try {
            return new NodeProvider().open(options, registry(options, file));
        } finally {
            DIRECTORIES.release(Objects.requireNonNullElse(file.getParent(), file));
        }
    }

    private boolean appliesTo(CorrosionOptions options) {
        CorrosionOptions.Cluster cluster = options.cluster();
        if (EarlyDatabase.isBuildTime()
                || options.secured()
                || !cluster.bootstrap().isEmpty()
                || cluster.host() != null
                || cluster.advertisedHost() != null
                || !cluster.networks().isEmpty()) {
            return false;
        }
        return wanted != null ? wanted : cluster.port() == null && hasDefaultDirectory(options);
    }

    private boolean hasDefaultDirectory(CorrosionOptions options) {
        Path standard = DEFAULT_DIRECTORY.resolve(CorrosionProperties.DATABASE_FILE);
        return !hasDirectory
                && options.database()
                        .toAbsolutePath()
                        .normalize()
                        .equals(standard.toAbsolutePath().normalize());
    }

    private Path database(CorrosionOptions options) {
        if (!hasDefaultDirectory(options)) {
            return options.database();
        }
        Path directory = dryRun ? DIRECTORIES.peek(application, mainClass) : DIRECTORIES.choose(application, mainClass);
        return directory.resolve(CorrosionProperties.DATABASE_FILE);
    }

    /** Merging cannot be undone, so a database that has run alone joins other projects only on request. */
    private boolean staysInWorkingDirectory() {
        return wanted == null && DIRECTORIES.hasOtherDatabase();
    }

    private LocalNodes registry(CorrosionOptions options, Path file) {
        String group = options.cluster().id();
        if (inTest) {
            group += " in process " + ProcessHandle.current().pid();
        } else if (staysInWorkingDirectory()) {
            group += " in " + DEFAULT_DIRECTORY.toAbsolutePath();
        }
        // A dry run is no node, so the node that has its database open is among the others.
        return new LocalNodes(OwnDirectory.forDevelopment(), group, dryRun ? file.resolveSibling("none") : file);
    }
}
