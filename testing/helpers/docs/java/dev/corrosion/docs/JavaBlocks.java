package dev.corrosion.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the Java blocks of a page, all together, on the class path of the running test.
 *
 * <p>A block is a source file. One that is not is completed by a comment in the line before it, which GitHub does not show:
 * {@code <!-- java: CLASS BODY -->}, with {@code ...} where the block belongs. The imports stay in the block, as readers copy
 * them from there.
 */
final class JavaBlocks {

    private static final String PLACE = "...";

    private JavaBlocks() {}

    /** Returns the errors, each with page and line. */
    static List<String> errors(MarkdownPage page, Path output) {
        if (page.javaBlocks().isEmpty()) {
            return List.of();
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(diagnostics, Locale.ROOT, null)) {
            files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(Files.createDirectories(output)));
            List<Source> sources = page.javaBlocks().stream().map(Source::new).toList();
            List<String> options = List.of("-proc:none", "-Xlint:none", "-parameters");
            compiler.getTask(null, files, diagnostics, options, null, sources).call();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return diagnostics.getDiagnostics().stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                .map(error -> page + ":" + error.getLineNumber() + ": " + error.getMessage(Locale.ROOT))
                .toList();
    }

    /** Returns the name of the class that completes the first block with this text. */
    static String classWith(MarkdownPage page, String text) {
        return page.javaBlocks().stream()
                .filter(block -> block.text().contains(text))
                .map(block -> "Block" + block.line())
                .findFirst()
                .orElseThrow();
    }

    /** Has the same line numbers as the page. */
    private static final class Source extends SimpleJavaFileObject {

        private final String text;

        Source(MarkdownPage.CodeBlock block) {
            super(URI.create("string:///Block" + block.line() + ".java"), Kind.SOURCE);
            this.text = "\n".repeat(block.line() - 1) + complete(block);
        }

        private static String complete(MarkdownPage.CodeBlock block) {
            List<String> lines = new ArrayList<>(block.code());
            int place = block.context().indexOf(PLACE);
            if (place >= 0) {
                int first = 0;
                while (first < lines.size() && isHead(lines.get(first))) {
                    first++;
                }
                String before = block.context().substring(0, place);
                lines.set(first, "class Block" + block.line() + " { " + before + lines.get(first));
                lines.add(block.context().substring(place + PLACE.length()) + " }");
            }
            return String.join("\n", lines);
        }

        private static boolean isHead(String line) {
            return line.isBlank() || line.startsWith("import ");
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }

        /** A block may have a public class of any name. */
        @Override
        public boolean isNameCompatible(@Nullable String simpleName, @Nullable Kind kind) {
            return true;
        }
    }
}
