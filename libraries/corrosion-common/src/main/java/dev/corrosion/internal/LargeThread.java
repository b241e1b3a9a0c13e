package dev.corrosion.internal;

/** A thread whose stack has room for nearly all SQL, whatever {@code -Xss} says. Only the used part of a stack takes memory. */
public final class LargeThread extends Thread {

    public static final int STACK_BYTES = 16 << 20;

    public LargeThread(String name, Runnable task) {
        this(name, task, STACK_BYTES);
    }

    /** @param stackBytes at least {@link #STACK_BYTES} */
    public LargeThread(String name, Runnable task, long stackBytes) {
        super(null, task, name, stackBytes, /* inheritThreadLocals= */ false);
    }
}
