package dev.corrosion.simulation.simulator;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/** Runs the tasks of Reactor's operators on one thread of a simulated process, in virtual time. */
final class SimulatedScheduler implements Scheduler {

    private final NodeRun process;
    private final Executor thread;

    SimulatedScheduler(NodeRun process) {
        this.process = process;
        this.thread = process.newThread();
    }

    @Override
    public Disposable schedule(Runnable task) {
        return createWorker().schedule(task);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        return createWorker().schedule(task, delay, unit);
    }

    @Override
    public Worker createWorker() {
        return new SimulatedWorker();
    }

    private final class SimulatedWorker implements Worker {

        private boolean disposed;

        private void run(Disposable handle, Runnable task) {
            thread.execute(() -> {
                if (!disposed && !handle.isDisposed()) {
                    task.run();
                }
            });
        }

        @Override
        public Disposable schedule(Runnable task) {
            Disposable handle = Disposables.single();
            run(handle, task);
            return handle;
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            Disposable handle = Disposables.single();
            process.schedule(Duration.ofNanos(unit.toNanos(delay)), () -> run(handle, task));
            return handle;
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
            Disposable.Swap next = Disposables.swap();
            next.update(schedule(
                    () -> {
                        next.replace(schedulePeriodically(task, period, period, unit));
                        task.run();
                    },
                    delay,
                    unit));
            return next;
        }

        @Override
        public void dispose() {
            disposed = true;
        }
    }
}
