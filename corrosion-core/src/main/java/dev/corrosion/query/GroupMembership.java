package dev.corrosion.query;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps rows of tables to the groups to which they belong, and back. Not thread-safe. There is an entry for each
 * participating row of each table, so entries are small.
 */
final class GroupMembership {

    /** Row of a table, identified by the position of the table in the query and the key. */
    static final class Member {
        private final int source;
        private final Object key;

        /** Null, one group, or {@link Many}: most rows belong to one. */
        private @Nullable Object groups;

        Member(int source, Object key) {
            this.source = source;
            this.key = key;
        }

        /** Returns the same row without its groups. */
        Member copy() {
            return new Member(source, key);
        }

        private void add(Object group) {
            if (groups instanceof Many many) {
                many.groups.add(group);
            } else if (groups == null) {
                groups = group;
            } else if (!groups.equals(group)) {
                Many many = new Many(new LinkedHashSet<>());
                many.groups.add(groups);
                many.groups.add(group);
                groups = many;
            }
        }

        /** Removes a group and returns whether the row belongs to none any more. */
        private boolean remove(Object group) {
            if (groups instanceof Many many) {
                many.groups.remove(group);
                return many.groups.isEmpty();
            }
            if (group.equals(groups)) {
                groups = null;
            }
            return groups == null;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Member member && source == member.source && key.equals(member.key);
        }

        @Override
        public int hashCode() {
            return 31 * source + key.hashCode();
        }
    }

    private record Many(Set<Object> groups) {}

    /** Canonical instances, one per row. */
    private final Map<Member, Member> known = new HashMap<>();

    private final Map<Object, List<Member>> members = new HashMap<>();

    Collection<Object> groupsOf(int source, Object key) {
        Member member = known.get(new Member(source, key));
        Object groups = member == null ? null : member.groups;
        if (groups instanceof Many many) {
            return many.groups;
        }
        return groups == null ? List.of() : List.of(groups);
    }

    boolean contains(int source, Object key) {
        return known.containsKey(new Member(source, key));
    }

    /** Returns all groups with members. */
    Iterable<Object> all() {
        return members.keySet();
    }

    /** Replaces the members of a group. */
    void set(Object group, Set<Member> now) {
        List<Member> shared = new ArrayList<>(now.size());
        for (Member member : now) {
            Member one = known.putIfAbsent(member, member);
            if (one == null) {
                one = member;
            }
            one.add(group);
            shared.add(one);
        }
        List<Member> before = now.isEmpty() ? members.remove(group) : members.put(group, List.copyOf(shared));
        if (before != null) {
            for (Member member : before) {
                if (!now.contains(member) && member.remove(group)) {
                    known.remove(member);
                }
            }
        }
    }
}
