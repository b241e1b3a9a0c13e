package dev.corrosion.cli.config;

import dev.corrosion.cli.config.ConfigLayout.Place;
import dev.corrosion.cli.config.ConfigLayout.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Folder of a Config Server, whose files are named {@code APPLICATION} or {@code APPLICATION-PROFILE}. */
final class ConfigFolder {

    /** Each overrides those before it. */
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".properties");

    private static final List<String> USUAL_PROFILES = List.of(
            "default",
            "local",
            "dev",
            "development",
            "test",
            "qa",
            "uat",
            "stage",
            "staging",
            "prod",
            "production",
            "docker");

    private ConfigFolder() {}

    /** @param profiles the endings of names that are profiles, or null to infer them */
    static List<Source> read(Path folder, @Nullable List<String> profiles, Consumer<String> notes) throws IOException {
        Map<String, List<ConfigDocument>> files = documents(folder, notes);
        Map<String, Place> places = new HashMap<>();
        Set<String> known = new HashSet<>(profiles == null ? USUAL_PROFILES : profiles);
        if (profiles == null) {
            files.values().stream().flatMap(List::stream).forEach(document -> known.addAll(document.profiles()));
        }
        // A name comes after those that it begins with.
        files.forEach((name, documents) -> {
            if (profiles == null && namesItself(name, documents)) {
                places.put(name, new Place(name, ""));
                return;
            }
            splits(name)
                    .filter(split -> split.application().equals(ConfigLayout.SHARED)
                            || (profiles == null && isApplication(split.application(), files.keySet(), places)))
                    .reduce((shorter, longer) -> longer)
                    .ifPresent(place -> places.put(name, place));
        });
        if (profiles == null) {
            places.values().forEach(place -> known.add(place.profile()));
        }
        List<Source> sources = new ArrayList<>();
        files.forEach((name, documents) -> {
            Place place = places.getOrDefault(
                    name,
                    splits(name)
                            .filter(split -> known.contains(split.profile()))
                            .findFirst()
                            .orElse(new Place(name, "")));
            notes.accept(name + ": " + place.describe());
            sources.add(new Source(place, documents));
        });
        if (profiles == null && files.keySet().stream().anyMatch(name -> name.contains("-"))) {
            notes.accept("If a name is split wrongly, list the endings that are profiles with --profiles.");
        }
        return sources;
    }

    private static boolean isApplication(String name, Set<String> files, Map<String, Place> places) {
        Place place = places.get(name);
        return files.contains(name) && (place == null || place.profile().isEmpty());
    }

    private static boolean namesItself(String name, List<ConfigDocument> documents) {
        return documents.stream().anyMatch(document -> document.settings()
                .getOrDefault("spring.application.name", Map.of())
                .containsValue(name));
    }

    private static Stream<Place> splits(String name) {
        return IntStream.range(1, name.length() - 1)
                .filter(i -> name.charAt(i) == '-')
                .mapToObj(i -> new Place(name.substring(0, i), name.substring(i + 1)));
    }

    /** Returns the documents by the names of their files without extension, sorted. */
    private static Map<String, List<ConfigDocument>> documents(Path folder, Consumer<String> notes) throws IOException {
        List<String> names;
        try (Stream<Path> files = Files.list(folder)) {
            names = files.map(file -> folder.relativize(file).toString())
                    .filter(name -> !name.startsWith("."))
                    .sorted()
                    .toList();
        }
        Set<String> skipped = new TreeSet<>(names);
        Map<String, List<ConfigDocument>> documents = new TreeMap<>();
        for (String extension : EXTENSIONS) {
            for (String name : names) {
                if (name.endsWith(extension)) {
                    skipped.remove(name);
                    documents
                            .computeIfAbsent(
                                    name.substring(0, name.length() - extension.length()), stem -> new ArrayList<>())
                            .addAll(ConfigFile.read(folder.resolve(name), notes));
                }
            }
        }
        if (!skipped.isEmpty()) {
            notes.accept("Skipped, since only .properties, .yml and .yaml files of the folder itself are read: "
                    + String.join(", ", skipped));
        }
        return documents;
    }
}
