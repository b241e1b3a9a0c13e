package dev.corrosion.internal;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * A worker that ignores tasks once its owner has disposed of it. A cancellation disposes of the worker of {@code publishOn} while
 * another thread may be scheduling an event, and Reactor would log the rejection of that event as an error.
 */
public final class QuietWorker implements Scheduler.Worker {

    private final Scheduler.Worker worker;
    private volatile boolean disposed;

    QuietWorker(Scheduler.Worker worker) {
        this.worker = worker;
    }

    /** Returns a view of a scheduler for {@code publishOn}, whose workers are of this class. */
    public static Scheduler from(Scheduler scheduler) {
        return new Scheduler() {
            @Override
            public Disposable schedule(Runnable task) {
                return scheduler.schedule(task);
            }

            @Override
            public Worker createWorker() {
                return new QuietWorker(scheduler.createWorker());
            }
        };
    }

    @Override
    public Disposable schedule(Runnable task) {
        return unlessDisposed(() -> worker.schedule(task));
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        return unlessDisposed(() -> worker.schedule(task, delay, unit));
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
        return unlessDisposed(() -> worker.schedulePeriodically(task, delay, period, unit));
    }

    private Disposable unlessDisposed(Supplier<Disposable> scheduling) {
        try {
            return scheduling.get();
        } catch (RejectedExecutionException e) {
            if (disposed) {
                return Disposables.disposed();
            }
            throw e;
        }
    }

    @Override
    public void dispose() {
        disposed = true;
        worker.dispose();
    }

    @Override
    public boolean isDisposed() {
        return worker.isDisposed();
    }
}
