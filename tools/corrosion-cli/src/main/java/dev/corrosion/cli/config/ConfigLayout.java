package dev.corrosion.cli.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.cli.support.Cells;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rows that give applications the same values as files do.
 *
 * <p>Among files, that of a profile overrides all without one, and the last document wins. Among rows, those of an
 * application override those for all, and the last active profile wins. So each profile gets the value that wins in the
 * files when it is active alone, and each pair of profiles is checked. That covers larger combinations, because a further
 * profile does not change the order of two others.
 */
final class ConfigLayout {

    static final String SHARED = "application";

    /** Row that fixes the order of profiles for the rows of one application. */
    static final String PROFILE_ORDER = "corrosion.config.profile-order";

    /** Application and profile of rows, or of a file. */
    record Place(String application, String profile) {

        String describe() {
            return (application.equals(SHARED) ? "all applications" : "application " + application)
                    + (profile.isEmpty() ? "" : ", profile " + profile);
        }
    }

    /** Identifies a row in its namespace. */
    record RowKey(Place place, String name) {

        static RowKey of(Row row) {
            return new RowKey(
                    new Place(Cells.csv(row.get("application")), Cells.csv(row.get("profile"))),
                    Cells.csv(row.get("key")));
        }

        String describe() {
            return place.application() + (place.profile().isEmpty() ? "" : "," + place.profile()) + "/" + name;
        }
    }

    /** Documents of a file; each overrides those before it. */
    record Source(Place place, List<ConfigDocument> documents) {}

    /** A setting as one document has it. */
    private record Candidate(Place file, String origin, List<String> profiles, Map<String, String> values) {}

    /** With both profiles active in this order, the files take a setting from the winner. */
    private record Contest(List<String> active, String winner, String loser, String description) {

        boolean holdsWith(List<String> order) {
            List<String> ranks = Stream.concat(order.stream(), active.stream()).toList();
            return ranks.indexOf(winner) > ranks.indexOf(loser);
        }
    }

    private final List<Source> sources;
    private final Map<Place, Map<String, Map<String, String>>> settings = new LinkedHashMap<>();

    /** @throws CorrosionException if the table cannot express the files */
    ConfigLayout(List<Source> sources) {
        this.sources = sources;
        Map<String, List<Candidate>> shared = candidates(SHARED);
        for (String application : applications()) {
            List<Contest> contests = new ArrayList<>();
            candidates(application).forEach((name, candidates) -> {
                if (!application.equals(SHARED)) {
                    candidates.addAll(0, shared.getOrDefault(name, List.of()));
                }
                contests.addAll(contests(place(application, name, candidates), candidates));
            });
            List<String> order = order(contests);
            if (!order.isEmpty()) {
                put(
                        new Place(application, ""),
                        ConfigDocument.setting(PROFILE_ORDER, Set.of()),
                        Map.of(PROFILE_ORDER, String.join(",", order)));
            }
        }
    }

    List<String> applications() {
        return sources.stream()
                .map(source -> source.place().application())
                .distinct()
                .toList();
    }

    /** Returns the values of all rows, place by place. */
    Map<RowKey, String> rows() {
        Map<RowKey, String> rows = new LinkedHashMap<>();
        settings.forEach((place, byName) -> byName.values()
                .forEach(values -> values.forEach((key, value) -> rows.put(new RowKey(place, key), value))));
        return rows;
    }

    /** Returns whether the files decide on a key: it may be an element of one of their lists, or have another spelling. */
    boolean covers(Place place, String key) {
        Set<String> names = settings.getOrDefault(place, Map.of()).keySet();
        return names.contains(ConfigDocument.setting(key, names));
    }

    private Map<String, List<Candidate>> candidates(String application) {
        Map<String, List<Candidate>> candidates = new LinkedHashMap<>();
        for (Source source : sources) {
            if (source.place().application().equals(application)) {
                for (ConfigDocument document : source.documents()) {
                    List<String> profiles = profiles(source.place(), document);
                    document.settings().forEach((name, values) -> candidates
                            .computeIfAbsent(name, none -> new ArrayList<>())
                            .add(new Candidate(source.place(), document.origin(), profiles, values)));
                }
            }
        }
        return candidates;
    }

    private static List<String> profiles(Place file, ConfigDocument document) {
        if (file.profile().isEmpty()) {
            return document.profiles();
        }
        if (document.profiles().isEmpty() || document.profiles().contains(file.profile())) {
            return List.of(file.profile());
        }
        throw new CorrosionException(document.origin() + " has on-profile " + document.profiles()
                + " in a file for the profile " + file.profile()
                + ": the table cannot express that both must be active; move the document to a file without a profile");
    }

    /** Adds the rows of one setting, and returns where those with a profile come from. */
    private Map<String, Candidate> place(String application, String name, List<Candidate> candidates) {
        Set<String> profiles = new LinkedHashSet<>();
        for (Candidate candidate : candidates) {
            // A file for all applications in a profile overrides the application's, so its value is repeated.
            if (candidate.file().application().equals(application)
                    || !candidate.file().profile().isEmpty()) {
                profiles.addAll(candidate.profiles());
                if (candidate.profiles().isEmpty()) {
                    put(new Place(application, ""), name, candidate.values());
                }
            }
        }
        Map<String, Candidate> placed = new LinkedHashMap<>();
        for (String profile : profiles) {
            Candidate winner = winner(candidates, List.of(profile));
            boolean isOverridden = winner.profiles().isEmpty(); // by a later document for all profiles
            put(new Place(application, profile), name, isOverridden ? Map.of() : winner.values());
            if (!isOverridden) {
                placed.put(profile, winner);
            }
        }
        return placed;
    }

    private void put(Place place, String name, Map<String, String> values) {
        settings.computeIfAbsent(place, none -> new LinkedHashMap<>()).put(name, values);
    }

    private static Candidate winner(List<Candidate> candidates, List<String> active) {
        return candidates.stream()
                .filter(candidate ->
                        candidate.profiles().isEmpty() || !Collections.disjoint(candidate.profiles(), active))
                .sorted(Comparator.comparingInt(
                        candidate -> active.indexOf(candidate.file().profile())))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private static List<Contest> contests(Map<String, Candidate> placed, List<Candidate> candidates) {
        List<Contest> contests = new ArrayList<>();
        placed.forEach((first, ofFirst) -> placed.forEach((last, ofLast) -> {
            if (!ofFirst.values().equals(ofLast.values())) {
                List<String> active = List.of(first, last);
                Candidate winner = winner(candidates, active);
                boolean lastWins = winner.equals(ofLast);
                contests.add(new Contest(
                        active,
                        lastWins ? last : first,
                        lastWins ? first : last,
                        "with the profiles " + first + "," + last + ", "
                                + winner.values().keySet().iterator().next() + " of " + winner.origin()
                                + " overrides that of " + (lastWins ? ofFirst : ofLast).origin()));
            }
        }));
        return contests;
    }

    /** Returns the value of {@link #PROFILE_ORDER}, which is empty if the last active profile always wins. */
    private static List<String> order(List<Contest> contests) {
        List<Contest> fixed = contests.stream()
                .filter(contest -> !contest.holdsWith(List.of()))
                .toList();
        List<String> open = fixed.stream()
                .flatMap(contest -> Stream.of(contest.loser(), contest.winner()))
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        List<String> order = new ArrayList<>();
        while (true) {
            Optional<String> weakest = open.stream()
                    .filter(profile -> contests.stream()
                            .noneMatch(contest -> contest.winner().equals(profile) && !order.contains(contest.loser())))
                    .findFirst();
            if (weakest.isEmpty()) {
                break;
            }
            order.add(weakest.get());
            open.remove(weakest.get());
        }
        for (Contest contest : contests) {
            if (!contest.holdsWith(order)) {
                throw new CorrosionException(
                        "the table cannot express that " + contest.description()
                                + ", since other values need another order of profiles; move the documents with on-profile to one file for each profile");
            }
        }
        return order;
    }
}
