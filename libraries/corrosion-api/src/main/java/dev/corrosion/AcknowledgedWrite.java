package dev.corrosion;

import java.util.List;

/**
 * A local write with the acknowledgements of other members. The write is committed and continues to spread whether or
 * not the acknowledgements are sufficient.
 *
 * @param result result of the committed transaction
 * @param sufficient whether as many members as requested have acknowledged it
 * @param acknowledged members that have it on their disks
 * @param silent members that were asked and have not answered: they are down or slow, or were no longer needed
 */
public record AcknowledgedWrite(
        WriteResult result, boolean sufficient, List<Member> acknowledged, List<Member> silent) {

    public AcknowledgedWrite {
        acknowledged = List.copyOf(acknowledged);
        silent = List.copyOf(silent);
    }

    /**
     * Returns the result of the transaction.
     *
     * @throws CorrosionException if too few members have acknowledged it; it is committed all the same
     */
    public WriteResult orThrow() {
        if (!sufficient) {
            throw new CorrosionException("version " + result.version() + " is committed here, but only "
                    + acknowledged.size() + " other members have acknowledged it in time; no answer from: "
                    + silent.stream().map(Member::name).toList());
        }
        return result;
    }
}
