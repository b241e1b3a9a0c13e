package dev.corrosion.spring.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.build.Capability;
import dev.corrosion.build.ForeignProcess;
import dev.corrosion.build.Needs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

@NullUnmarked
class BackupScheduleTests {

    private static final String DAILY = "0 0 3 * * *";

    @TempDir
    Path directory;

    private Path backups;
    private Corrosion node;
    private Instant now = local("2026-12-24T10:00");

    @BeforeEach
    void open() {
        backups = directory.resolve("backups");
        node = open("node", List.of());
    }

    private Corrosion open(String name, List<String> bootstrap) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve(name).resolve("corrosion.db"))
                .bootstrap(bootstrap)
                .port(0)
                .build());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static Instant local(String time) {
        return LocalDateTime.parse(time).atZone(ZoneId.systemDefault()).toInstant();
    }

    private BackupSchedule schedule(Corrosion corrosion, int keep) {
        BackupSchedule schedule =
                new BackupSchedule(corrosion, new BackupProperties(backups, DAILY, keep, "0600"), new Clock() {
                    @Override
                    public ZoneId getZone() {
                        return ZoneOffset.UTC;
                    }

                    @Override
                    public Clock withZone(ZoneId zone) {
                        return this;
                    }

                    @Override
                    public Instant instant() {
                        return now;
                    }
                });
        new BackupDirectory(backups).create();
        return schedule;
    }

    private List<Instant> times(BackupSchedule schedule) {
        return schedule.report().backups().stream()
                .map(BackupReport.StoredBackup::at)
                .toList();
    }

    @Test
    void makesFirstBackupAtOnceAndOthersAtTheirTime() {
        BackupSchedule schedule = schedule(node, 7);
        schedule.check();
        assertThat(times(schedule)).containsExactly(now);
        assertThat(schedule.report().next()).isEqualTo(local("2026-12-25T03:00"));

        Instant first = now;
        now = local("2026-12-25T02:59");
        assertThat(schedule.check()).isEqualTo(Duration.ofMinutes(1));
        assertThat(times(schedule)).containsExactly(first);

        now = local("2026-12-26T12:00"); // the node did not run at the time
        schedule.check();
        schedule.check();
        assertThat(times(schedule)).containsExactly(now, first);
    }

    @Test
    void keepsNewestBackupsAndFilesOfOthers() throws IOException {
        BackupSchedule schedule = schedule(node, 2);
        Path other = Files.writeString(backups.resolve("corrosion-before-update.db"), "");
        Path left = Files.createDirectories(backups.resolve("corrosion-2026-12-01T03-00-00Z.db.partial-1"));
        Files.writeString(left.resolve("copy"), "");
        for (int i = 0; i < 4; i++) {
            schedule.check();
            now = now.plus(Duration.ofDays(1));
        }
        assertThat(times(schedule)).containsExactly(now.minus(Duration.ofDays(1)), now.minus(Duration.ofDays(2)));
        assertThat(other).exists();
        assertThat(left).doesNotExist();
    }

    @Test
    void nodesThatShareDirectoryMakeOneBackup() throws IOException {
        BackupSchedule schedule = schedule(node, 7);
        try (Corrosion second = open("second", List.of())) {
            BackupSchedule other = schedule(second, 7);
            Closeable lock = new BackupDirectory(backups).lock().orElseThrow();
            try (lock) {
                assertThat(other.check()).as("pause").isPositive();
                assertThat(times(other)).isEmpty();
                assertThat(ForeignProcess.findsLocked(backups.resolve(".corrosion-backup.lock")))
                        .isTrue();
            }
            schedule.check();
            other.check();
            assertThat(times(other)).hasSize(1);
        }
    }

    @Test
    void waitsForDataOfPeer() {
        try (Corrosion joining = open("joining", List.of("127.0.0.1:9"))) {
            BackupSchedule schedule = schedule(joining, 7);
            assertThat(schedule.check()).isPositive();
            assertThat(times(schedule)).isEmpty();
        }
    }

    @Test
    void restoredNodeThatHasMetNobodyDeletesNoBackup() throws IOException {
        schedule(node, 1).check();
        Instant first = now;
        Files.createDirectory(directory.resolve("restored"));
        Files.copy(new BackupDirectory(backups).file(first), directory.resolve("restored/corrosion.db"));
        try (Corrosion restored = open("restored", List.of())) {
            BackupSchedule schedule = schedule(restored, 1);
            now = now.plus(Duration.ofDays(1));

            schedule.check();
            assertThat(times(schedule)).as("a current node may make it").containsExactly(first);

            now = now.plus(Duration.ofMinutes(5));
            schedule.check();
            assertThat(times(schedule)).containsExactly(now, first);
        }
    }

    @Test
    void runsInBackgroundAndOnRequest() throws IOException {
        BackupSchedule schedule = schedule(node, 7);
        schedule.start();
        await().until(() -> times(schedule).size() == 1);
        now = now.plusSeconds(1);
        await().until(schedule::begin);
        await().until(() -> times(schedule).size() == 2);
        schedule.stop();
        assertThat(schedule.begin()).isFalse();
        try (Stream<Path> files = Files.list(backups)) {
            assertThat(files).noneMatch(file -> file.toString().contains("partial"));
        }
    }

    @Test
    void reportsFailureAsWarning() throws IOException {
        BackupSchedule schedule = schedule(node, 7);
        Files.delete(backups);
        assertThatThrownBy(schedule::check).isInstanceOf(CorrosionException.class);
        assertThat(node.status().warnings()).singleElement().asString().contains("backup", "does not exist");
        Files.createDirectory(backups);
        schedule.check();
        assertThat(node.status().warnings()).isEmpty();
    }

    @Test
    void explainsInvalidProperties() {
        assertThatThrownBy(() -> new BackupProperties(backups, "3:00", 7, "0600"))
                .isInstanceOf(InvalidConfigurationPropertyValueException.class)
                .hasMessageContaining("corrosion.backup.cron");
        assertThatThrownBy(() -> new BackupProperties(backups, DAILY, 0, "0600"))
                .hasMessageContaining("corrosion.backup.keep");
    }

    @Test
    @Needs(Capability.UNIX_FILES)
    void makesPrivateBackupsUnlessAnotherModeIsSet() throws IOException {
        schedule(node, 7).check();
        Path download = Files.createFile(backups.resolve("corrosion-1.db.partial-1"));
        Instant later = now.plus(Duration.ofDays(2));
        BackupProperties shared = new Binder(new MapConfigurationPropertySource(
                        Map.of("b.directory", backups.toString(), "b.file-mode", "0640")))
                .bindOrCreate("b", BackupProperties.class);
        new BackupSchedule(node, shared, Clock.fixed(later, ZoneOffset.UTC)).check();

        BackupDirectory files = new BackupDirectory(backups);
        assertThat(Files.getPosixFilePermissions(files.file(now)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(files.file(later)))
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(download).exists();
        assertThatThrownBy(() -> new BackupProperties(backups, DAILY, 7, "416")).hasMessageContaining("in quotes");
    }

    @Test
    void continuesAfterBackupOfWrongClock() throws IOException {
        BackupSchedule schedule = schedule(node, 1);
        Instant future = now.plus(Duration.ofDays(400));
        Files.createFile(new BackupDirectory(backups).file(future));

        schedule.check();

        assertThat(times(schedule)).containsExactly(future, now);
        assertThat(schedule.report().next()).isEqualTo(local("2026-12-25T03:00"));
    }
}
