package com.example;

import java.io.FileInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Takes all that is left of a resource of the process, as a leak in an application does. */
@RestController
class Limits {

    /** More than the cases allow of any resource. */
    private static final int MAX_PIECES = 5000;

    private final List<Object> taken = new ArrayList<>();

    /** Returns the failure that shows that the limit is reached. */
    @PostMapping("/limit/{resource}")
    synchronized String reach(@PathVariable String resource) {
        Callable<Object> take =
                switch (resource) {
                    case "direct-memory" -> () -> ByteBuffer.allocateDirect(4096);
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

    private static Thread startThread() {
        Thread thread = new Thread(() -> {
            while (true) {
                LockSupport.park();
            }
        });
        thread.start();
        return thread;
    }
}
