package dev.corrosion.subscription.journal;

import dev.corrosion.ActorId;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.Database;
import java.nio.file.Path;
import java.time.Clock;
import java.util.function.BiFunction;

/**
 * Location of the journal, and the services of the node that it needs.
 *
 * @param file path, whether or not it exists
 * @param opening opens a database at this path
 * @param owner actor that the journal must belong to; the content of another one is discarded
 * @param clock wall clock
 */
public record JournalSettings(
        Path file, BiFunction<Path, ConnectionSetup, Database> opening, ActorId owner, Clock clock) {}
