package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.TextFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.io.support.ResourcePatternResolver;

/** Finds and reads the schema files. */
public final class SchemaFiles {

    private final ResourcePatternResolver resources;

    public SchemaFiles(ResourcePatternResolver resources) {
        this.resources = resources;
    }

    /**
     * Reads all files, sorted by name across all locations, and files with the same name in class path order. A pattern
     * may match no file; a file named without a pattern must exist. Patterns are applied to the whole class path, since
     * libraries may contain schema files in the same directory. Declarations of files that are {@linkplain
     * SchemaFile#hides replaced} by another file are omitted.
     *
     * @throws CorrosionException if a file does not exist or cannot be read
     */
    public List<SchemaSource> read(List<String> locations) {
        Map<String, SchemaFile> files = new LinkedHashMap<>();
        for (String location : locations) {
            for (Resource found : find(location)) {
                files.putIfAbsent(found.getDescription(), SchemaFile.of(found, files.size(), location));
            }
        }
        Map<String, Long> names =
                files.values().stream().collect(Collectors.groupingBy(SchemaFile::name, Collectors.counting()));
        Set<String> repeated = names.entrySet().stream()
                .filter(name -> name.getValue() > 1)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        List<SchemaSource> sources = new ArrayList<>();
        List<String> undecodable = new ArrayList<>();
        for (SchemaFile file : files.values().stream()
                .sorted(Comparator.comparing(SchemaFile::name))
                .toList()) {
            Set<String> replaces = files.values().stream()
                    .filter(file::hides)
                    .map(hidden -> label(hidden, repeated))
                    .collect(Collectors.toSet());
            try {
                sources.add(source(file, repeated, replaces));
            } catch (SchemaException e) {
                undecodable.add(String.valueOf(e.getMessage()));
            }
        }
        if (!undecodable.isEmpty()) {
            throw new SchemaException(String.join("\n", undecodable));
        }
        return sources;
    }

    private List<Resource> find(String location) {
        boolean pattern = location.contains("*") || location.contains("?");
        String everywhere = pattern && location.startsWith(ResourceLoader.CLASSPATH_URL_PREFIX)
                ? ResourcePatternResolver.CLASSPATH_ALL_URL_PREFIX
                        + location.substring(ResourceLoader.CLASSPATH_URL_PREFIX.length())
                : location;
        try {
            List<Resource> found = List.of(resources.getResources(everywhere));
            if (!pattern && found.stream().noneMatch(Resource::exists)) {
                throw new CorrosionException("Schema file " + location
                        + " does not exist; correct corrosion.schema.locations or create the file");
            }
            return found;
        } catch (FileNotFoundException e) {
            // Thrown by Spring if the directory of the pattern does not exist.
            return List.of();
        } catch (IOException e) {
            throw new CorrosionException("Failed to search for schema files at " + location, e);
        }
    }

    private static String label(SchemaFile file, Set<String> repeated) {
        return repeated.contains(file.name()) ? file.name() + " (" + file.place() + ")" : file.name();
    }

    private static SchemaSource source(SchemaFile file, Set<String> repeated, Set<String> replaces) {
        String name = label(file, repeated);
        try {
            return new SchemaSource(name, TextFile.read(file.resource().getContentAsByteArray(), name), replaces);
        } catch (CorrosionException e) {
            throw new SchemaException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new CorrosionException(
                    "Failed to read the schema file " + file.resource().getDescription(), e);
        }
    }
}
