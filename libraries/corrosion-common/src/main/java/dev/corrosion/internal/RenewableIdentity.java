package dev.corrosion.internal;

/**
 * A node that may find out that a copy of its database has the same actor ID, or that its files are damaged. It takes a new ID when it is
 * opened again.
 */
public interface RenewableIdentity {

    /**
     * Promises to close and open the node when it needs a new actor ID. Until then it keeps accepting writes, which it would otherwise
     * refuse.
     *
     * @param reopen called at most once for each cause, also if the need arose earlier, and must not block. Not called if the configuration names the
     *     actor ID
     */
    void whenRenewalIsDue(Runnable reopen);
}
