package dev.corrosion.delivery;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What shows whether two one-time jobs of one name are the same. The name of the application alone does not, since it can be missing or
 * change. A renamed application looks like a second one that runs the same program, so only the user can tell those apart.
 *
 * @param group application to which the name belongs; empty if it has no name
 * @param type class of the job; empty if the run has left only a mark
 * @param tables those that the application declares, without the tables of libraries
 */
record JobOrigin(String group, String type, Set<String> tables) {

    enum Relation {
        SAME,
        DOUBTFUL,
        UNRELATED
    }

    JobOrigin with(Collection<String> more) {
        Set<String> all = new TreeSet<>(tables);
        all.addAll(more);
        return new JobOrigin(group, type, all);
    }

    Relation relationTo(JobOrigin other) {
        if (!group.isEmpty() && group.equals(other.group)) {
            return Relation.SAME;
        }
        boolean areUnnamed = group.equals(other.group);
        boolean shareTable = commonTable(other).isPresent();
        boolean shareType = other.type.isEmpty()
                ? other.group.isEmpty() || tables.isEmpty() == other.tables.isEmpty()
                : type.equals(other.type);
        if (!shareTable && !tables.isEmpty() && !other.tables.isEmpty()) {
            // The cluster does not know the earlier tables of an application without a name, which may have replaced
            // them all.
            return areUnnamed && shareType ? Relation.DOUBTFUL : Relation.UNRELATED;
        } else if (areUnnamed) {
            return shareTable || shareType ? Relation.SAME : Relation.DOUBTFUL;
        } else if ((group.isEmpty() || other.group.isEmpty()) && type.equals(other.type)) {
            return Relation.SAME;
        }
        return shareTable || shareType ? Relation.DOUBTFUL : Relation.UNRELATED;
    }

    private Optional<String> commonTable(JobOrigin other) {
        return tables.stream().filter(other.tables::contains).findFirst();
    }

    /** Returns why a job does not run after a doubtful one, and what to do. */
    String refusal(String name, JobOrigin other) {
        String ifSame = other.group.isEmpty()
                ? "remove it, or start it once in its former class " + other.type + " and with its former tables"
                : "set group = \"" + other.group + "\" in its @OncePerCluster";
        return "One-time job " + name + " does not run, since "
                + (other.group.isEmpty() ? "an application without a name" : "application " + other.group)
                + " has run a job of that name, which may be the same: "
                + commonTable(other)
                        .map(table -> "both applications declare the table " + table)
                        .orElse(type.equals(other.type) ? "both are in the class " + type : "no tables tell them apart")
                + ". If it is the same job, as after the renaming of an application, " + ifSame
                + ". If it is another job, give it another name"
                + (group.isEmpty() ? "" : ", or set group = \"" + group + "\"");
    }
}
