package com.example;

import java.io.FileInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Takes all that is left of a resource of the process, as a leak in an application does. */
@RestController
class Limits {

    /** More than the cases allow of any resource. */
    private static final int MAX_PIECES = 5000;

    private final List<AutoCloseable> taken = new ArrayList<>();

    /** Returns the failure that shows that the limit is reached. */
    @PostMapping("/limit/{resource}")
    synchronized String reach(@PathVariable String resource) {
        Callable<AutoCloseable> take =
                switch (resource) {
                    case "direct-memory" -> () -> ByteBuffer.allocateDirect(4096)::clear;
                    case "files" -> () -> new FileInputStream("/dev/null");
                    case "threads" -> Limits::startThread;
                    default -> throw new IllegalArgumentException(resource);
                };
        try {
            for (int i = 0; i < MAX_PIECES; i++) {
                taken.add(take.call());
            }
            return "no limit";
        } catch (Exception | OutOfMemoryError e) {
            return e.toString();
        }
    }

    private static AutoCloseable startThread() {
        CountDownLatch released = new CountDownLatch(1);
        new Thread(() -> {
                    try {
                        released.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                })
                .start();
        return released::countDown;
    }

    @DeleteMapping("/limit")
    synchronized void release() throws Exception {
        for (AutoCloseable piece : taken) {
            piece.close();
        }
        taken.clear();
    }
}
