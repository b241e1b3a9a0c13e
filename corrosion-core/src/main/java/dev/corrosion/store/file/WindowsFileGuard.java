package dev.corrosion.store.file;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Ticks;
import dev.corrosion.store.file.MainFile.State;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.time.Duration;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Guard for systems on which open files cannot be deleted and locks belong to a handle. SQLite shares its files for writing, so another
 * program can still empty or overwrite the database.
 */
final class WindowsFileGuard implements FileGuard {

    private static final NodeLog log = new NodeLog(WindowsFileGuard.class);

    private final Path file;
    private final FileChannel channel;
    private final MainFile main;
    private final Disposable.Swap timer = Disposables.swap();

    WindowsFileGuard(Path file) throws IOException {
        this.file = file;
        this.channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            this.main = new MainFile(file, channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public void start(Listener listener) {
        Duration interval = Duration.ofMillis(PosixFileGuard.INTERVAL_MILLIS);
        timer.update(Ticks.every(new Pool("corrosion-files", 1, 1), interval, () -> check(listener)));
    }

    private synchronized void check(Listener listener) {
        try {
            if (!timer.isDisposed() && main.state() != State.IN_PLACE) {
                listener.checkRequested();
            }
        } catch (IOException | RuntimeException e) {
            log.warn("Failed to check the files of the database {}: {}", file, e.toString());
        }
    }

    @Override
    public void committed(Connection writer) {
        boolean interrupted = Thread.interrupted(); // it would close the channel
        try {
            main.require(writer);
        } catch (IOException e) {
            log.warn("Failed to check the files of the database {} after a commit: {}", file, e.toString());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void checkpointed() {
        try {
            main.checkpointed();
        } catch (IOException e) {
            log.debug("Failed to check the database {}: {}", file, e.toString()); // the next check reports more
        }
    }

    @Override
    public synchronized void stop() {
        timer.dispose();
    }

    @Override
    public void close() {
        stop();
        try {
            channel.close();
        } catch (IOException e) {
            log.warn("Failed to close the files of the database {}: {}", file, e.toString());
        }
    }
}
