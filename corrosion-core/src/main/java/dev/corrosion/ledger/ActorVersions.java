package dev.corrosion.ledger;

/**
 * Versions of one actor that are applied here: all from 1 to the head that are in no gap. Immutable.
 *
 * @param head highest known version, 0 if none
 * @param gaps versions up to the head that are not applied
 */
public record ActorVersions(long head, RangeSet gaps) {

    public static final ActorVersions NONE = new ActorVersions(0, RangeSet.EMPTY);

    /** Returns whether this version is applied here. */
    public boolean contains(long version) {
        return version <= head && !gaps.contains(version);
    }

    /** Returns the highest version that is applied here; 0 if none is. */
    public long lastApplied() {
        return gaps.contains(head) ? gaps.ranges().get(gaps.ranges().size() - 1).first() - 1 : head;
    }

    /** Returns the highest version up to which all are applied here. */
    public long prefix() {
        return gaps.isEmpty() ? head : gaps.ranges().get(0).first() - 1;
    }

    /**
     * Returns a copy in which all versions from first to last are applied; versions between the head and first become a
     * gap.
     */
    public ActorVersions applied(long first, long last) {
        RangeSet gaps = this.gaps.minus(first, last);
        if (first > head + 1) {
            gaps = gaps.plus(head + 1, first - 1);
        }
        return new ActorVersions(Math.max(head, last), gaps);
    }

    /** Returns a copy in which the actor is known to have reached this version, which may be missing here. */
    public ActorVersions heard(long version) {
        return version <= head ? this : new ActorVersions(version, gaps.plus(head + 1, version));
    }

    /** Returns all versions that are applied here. */
    public RangeSet applied() {
        return gaps.complement(head);
    }

    /** Returns the versions applied here but not in the other. */
    public RangeSet missingAt(ActorVersions other) {
        RangeSet lacking = other.gaps;
        if (head > other.head) {
            lacking = lacking.plus(other.head + 1, head);
        }
        return lacking.intersect(applied());
    }
}
