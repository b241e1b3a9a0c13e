package dev.corrosion.benchmarks.interfaces;

import dev.corrosion.benchmarks.support.BenchmarkException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** The table {@code item} through one interface. Reads fetch every value, and return the number of rows. For one thread. */
interface Access {

    int PAGE_ROWS = 100;
    int SHELF_ROWS = 20;

    String SELECT = "SELECT id, shelf, name, price, note FROM item ";
    String BY_KEY = SELECT + "WHERE id = ?";
    String PAGE = SELECT + "WHERE id >= ? ORDER BY id LIMIT " + PAGE_ROWS;
    String UPDATE = "UPDATE item SET price = ? WHERE id = ?";

    /** Query of the rows of one shelf. The second parameter makes it differ from all earlier queries. */
    String SHELF = SELECT + "WHERE shelf = ? AND id <> ?";

    /** Live query of one shelf. */
    interface Watch {

        /** Returns when the result has changed once more. */
        void awaitChange() throws Exception;

        default void stop() throws Exception {}
    }

    int read(long id) throws Exception;

    int page(long from) throws Exception;

    /** Sets the price of these rows in one transaction, with a statement for each. */
    void write(double price, long... ids) throws Exception;

    /** Starts a live query of {@link #SHELF}, takes its first result, and ends it. */
    int firstResult(long shelf, long unused) throws Exception;

    Watch watch(long shelf) throws Exception;

    /** Subscribes to the results of a live query, and waits for the first. */
    static Watch watch(Flux<?> results) throws Exception {
        Semaphore arrived = new Semaphore(0);
        Disposable subscription = results.subscribe(result -> arrived.release());
        Watch watch = new Watch() {
            @Override
            public void awaitChange() throws InterruptedException {
                if (!arrived.tryAcquire(2, TimeUnit.MINUTES)) {
                    throw new BenchmarkException("the live query has sent no result for two minutes");
                }
            }

            @Override
            public void stop() {
                subscription.dispose();
            }
        };
        watch.awaitChange();
        return watch;
    }

    static String shelf(long shelf, long unused) {
        return SELECT + "WHERE shelf = " + shelf + " AND id <> " + unused;
    }
}
