package dev.corrosion;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The packages of the architecture page, each with those that it may use. Names are relative to the root package. */
record PackageTable(Map<String, List<String>> mayUse) {

    private static final String ROOT = "dev.corrosion";
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Set<String> FOR_ALL = Set.of("", "spi", "der", "values", "internal", "memory");

    static PackageTable read(Path page) throws IOException {
        Map<String, List<String>> mayUse = new HashMap<>();
        Files.readAllLines(page).stream()
                .dropWhile(line -> !line.equals("## Packages of the core"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1))
                .forEach(cells -> names(cells[1]).forEach(name -> mayUse.put(name, names(cells[3]))));
        return new PackageTable(mayUse);
    }

    private static List<String> names(String cell) {
        return CODE.matcher(cell).results().map(match -> match.group(1)).toList();
    }

    boolean allows(String originPackage, String targetPackage) {
        if (!targetPackage.startsWith(ROOT)) {
            return true;
        }
        String origin = rowOf(originPackage);
        String target = rowOf(targetPackage);
        return origin.equals(target)
                || FOR_ALL.contains(target)
                || mayUse.getOrDefault(origin, List.of()).stream().anyMatch(allowed -> matches(allowed, target));
    }

    private static boolean matches(String allowed, String name) {
        return allowed.endsWith(".*") ? (name + ".").startsWith(allowed.replace("*", "")) : name.equals(allowed);
    }

    private String rowOf(String fullName) {
        String name = fullName.equals(ROOT) ? "" : fullName.substring(ROOT.length() + 1);
        while (!mayUse.containsKey(name) && name.contains(".")) {
            name = name.substring(0, name.lastIndexOf('.'));
        }
        return name;
    }
}
