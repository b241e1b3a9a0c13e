package dev.corrosion.store;

import dev.corrosion.Statement;
import java.util.List;

/** A local write that waits for the writer, and whose statements are known. Equal to itself only. */
public interface QueuedWrite {

    List<Statement> statements();

    /** Returns the thread of the application that has submitted the write. */
    Thread origin();

    /** Lets the write run next and alone, unless it has left the queue. */
    void advance();

    /** Fails the write, which then never runs. Does nothing if it runs or has ended. */
    void refuse(RuntimeException reason);
}
