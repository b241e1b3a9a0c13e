package dev.corrosion.http;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Limits the number of concurrent requests. Further requests are rejected instead of queued. */
final class Gate {

    private final Semaphore places;
    private final String rejection;

    /** @param rejection error message for requests that are rejected */
    Gate(int places, String rejection) {
        this.places = new Semaphore(places);
        this.rejection = rejection;
    }

    /** Permission for one request, until it is closed. Closing it again has no effect. */
    static final class Place implements AutoCloseable {

        private final Semaphore places;
        private final AtomicBoolean closed = new AtomicBoolean();

        private Place(Semaphore places) {
            this.places = places;
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                places.release();
            }
        }
    }

    /** @throws ApiException with status 503 if the limit is reached */
    Place enter() {
        if (!places.tryAcquire()) {
            throw ApiException.overloaded(rejection);
        }
        return new Place(places);
    }
}
