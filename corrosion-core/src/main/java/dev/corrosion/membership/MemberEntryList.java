package dev.corrosion.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Unordered list of members with removal in constant time. */
final class MemberEntryList {

    private final List<MemberEntry> items = new ArrayList<>();

    int size() {
        return items.size();
    }

    MemberEntry get(int place) {
        return items.get(place);
    }

    void forEach(Consumer<MemberEntry> action) {
        items.forEach(action);
    }

    void add(MemberEntry known) {
        known.moveTo(items.size());
        items.add(known);
    }

    /** Moves the last entry to the freed position. */
    void remove(MemberEntry known) {
        MemberEntry last = items.remove(items.size() - 1);
        if (last != known) {
            set(known.place(), last);
        }
    }

    private void set(int place, MemberEntry known) {
        items.set(place, known);
        known.moveTo(place);
    }
}
