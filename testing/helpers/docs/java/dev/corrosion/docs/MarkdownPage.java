package dev.corrosion.docs;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a Markdown page that can be checked. Lines are numbered from 1.
 *
 * @param anchors ids of the headings as GitHub makes them, and of {@code <a id="...">}
 */
record MarkdownPage(Path path, String text, List<CodeBlock> blocks, List<Link> links, Set<String> anchors) {

    private static final String FENCE = "```";
    private static final Pattern HEADING = Pattern.compile("#{1,6} +(.*?)[ #]*");
    private static final Pattern LINK = Pattern.compile("\\[([^\\]]*)\\]\\(([^)\\s]+)\\)");

    /** The end of a link, whose text may have begun in an earlier line. */
    private static final Pattern TARGET = Pattern.compile("\\]\\(([^)\\s]+)\\)");

    private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
    private static final Pattern ANCHOR = Pattern.compile("<a (?:id|name)=\"([^\"]+)\"");
    private static final Pattern COMMENT = Pattern.compile("<!-- java: (.*) -->");

    /**
     * A fenced block.
     *
     * @param line of its first line of code
     * @param context the class body that completes it, with {@code ...} for the block; empty for a whole source file
     */
    record CodeBlock(String language, int line, String context, List<String> code) {

        String text() {
            return String.join("\n", code);
        }
    }

    /** A link in the text. */
    record Link(int line, String target) {}

    static MarkdownPage parse(Path path, List<String> lines) {
        MarkdownPage page =
                new MarkdownPage(path, String.join("\n", lines), new ArrayList<>(), new ArrayList<>(), new HashSet<>());
        Map<String, Integer> headings = new HashMap<>();
        String context = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.startsWith(FENCE)) {
                int end = i + 1;
                while (end < lines.size() && !lines.get(end).strip().equals(FENCE)) {
                    end++;
                }
                page.blocks.add(
                        new CodeBlock(line.substring(FENCE.length()), i + 2, context, lines.subList(i + 1, end)));
                i = end;
            } else {
                page.addText(i + 1, line, headings);
            }
            Matcher comment = COMMENT.matcher(line);
            context = comment.matches() ? comment.group(1) : "";
        }
        return page;
    }

    List<CodeBlock> javaBlocks() {
        return blocks.stream().filter(block -> block.language().equals("java")).toList();
    }

    private void addText(int number, String line, Map<String, Integer> headings) {
        Matcher heading = HEADING.matcher(line);
        if (heading.matches()) {
            String id = id(heading.group(1));
            int earlier = headings.merge(id, 1, Integer::sum) - 1;
            anchors.add(earlier == 0 ? id : id + "-" + earlier);
        }
        ANCHOR.matcher(line).results().forEach(anchor -> anchors.add(anchor.group(1)));
        TARGET.matcher(CODE_SPAN.matcher(line).replaceAll(""))
                .results()
                .forEach(link -> links.add(new Link(number, link.group(1))));
    }

    private static String id(String heading) {
        return LINK.matcher(heading)
                .replaceAll("$1")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
    }

    @Override
    public String toString() {
        return path.toString().replace('\\', '/');
    }
}
