package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.delivery.JobOrigin.Relation;
import dev.corrosion.internal.DeclaredTables;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** What all applications have stored under the name of a one-time job, and which of it concerns this one. Immutable. */
final class JobHistory {

    private static final String REQUESTS = "SELECT task, " + FinishedJob.IS_MARKED + " AS marked, "
            + FinishedJob.HAS_FAILED + " AS failed, " + FinishedJob.IS_ONE_TIME + " AS once,"
            + " EXISTS (SELECT 1 FROM (" + ListenerQueries.INSTANCES + ") WHERE listener = t.task) AS served"
            + " FROM corrosion_scheduled_runs t WHERE (task = ?1 OR task GLOB '*/' || ?1) AND run <> 0";

    private final OneTimeJob job;
    private final DeclaredTables tables;
    private final List<RunRecord> notes;
    private final List<Row> requests;

    /** Application that has the plain name; see {@link Names}. */
    private final Optional<String> owner;

    JobHistory(OneTimeJob job, DeclaredTables tables, Function<Statement, List<Row>> query) {
        this.job = job;
        this.tables = tables;
        List<Row> rows = query.apply(Note.select(job.name(), job.name()));
        this.notes = rows.stream().filter(RunRecord::isOne).map(RunRecord::of).toList();
        this.owner = Names.owner(rows.stream().map(Note::of).toList(), job.name());
        this.requests = query.apply(Statement.of(REQUESTS, job.name()));
    }

    JobOrigin origin() {
        return withDeclarations(new JobOrigin(job.group(), job.type(), tables.own()));
    }

    /** Adds the tables of all releases. Applications without a name cannot be told apart by their declarations. */
    private JobOrigin withDeclarations(JobOrigin origin) {
        return origin.with(
                origin.group().isEmpty() ? Set.of() : tables.byApplication().getOrDefault(origin.group(), Set.of()));
    }

    private Relation relationTo(JobOrigin other) {
        Relation relation = origin().relationTo(withDeclarations(other));
        return relation == Relation.DOUBTFUL && job.isGroupChosen() ? Relation.UNRELATED : relation;
    }

    /** Returns the claims and records of this job, and the claims of jobs that may be the same. */
    List<RunRecord> notes() {
        return notes.stream()
                .filter(note -> note.isClaim()
                        ? relationTo(note.origin()) != Relation.UNRELATED
                        : relationTo(note.origin()) == Relation.SAME)
                .toList();
    }

    Stream<RunRecord> records() {
        return notes.stream().filter(note -> !note.isClaim());
    }

    /** Returns the origins of the runs that have left only a mark. On a node that is alone, they have had its tables. */
    private Stream<JobOrigin> marks() {
        return requests.stream()
                .filter(JobHistory::isDone)
                .filter(request -> (request.getBoolean("once") || group(request).equals(job.group()))
                        && records().noneMatch(run -> explains(run.origin().group(), request)))
                .map(request -> new JobOrigin(group(request), "", tables.isAlone() ? tables.own() : Set.of()));
    }

    private static boolean isDone(Row request) {
        return request.getBoolean("marked") && !request.getBoolean("failed");
    }

    /** Instances without an application name use the plain name, whoever has it. */
    private boolean explains(String recorded, Row request) {
        return recorded.equals(group(request))
                || (job.name().equals(request.get("task")) && (recorded.isEmpty() || owner.isEmpty()));
    }

    private String group(Row request) {
        String task = String.valueOf(request.get("task"));
        return task.equals(job.name()) ? owner.orElse(job.group()) : task.substring(0, task.lastIndexOf('/'));
    }

    /** See {@link Claim.View#isMarked}. */
    boolean isMarked() {
        return marks().anyMatch(mark -> relationTo(mark) == Relation.SAME);
    }

    /** See {@link Claim.View#isRequested}. */
    boolean isRequested() {
        return requests.stream()
                .anyMatch(request -> !request.getBoolean("marked")
                        && request.getBoolean("served")
                        && (job.group().isEmpty() || group(request).equals(job.group())));
    }

    /** Returns whether the request of this task has been served, but not by this job. */
    boolean isPassedOver(String task) {
        return requests.stream().anyMatch(request -> task.equals(request.get("task")) && isDone(request))
                && !isMarked()
                && notes().isEmpty();
    }

    /** Returns why the job must not run although it has no record. */
    Optional<String> refusal() {
        return Stream.concat(records().map(RunRecord::origin), marks())
                .filter(other -> relationTo(other) == Relation.DOUBTFUL)
                .findFirst()
                .map(other -> origin().refusal(job.name(), withDeclarations(other)));
    }
}
