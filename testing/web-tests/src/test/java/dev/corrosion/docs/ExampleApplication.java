package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import dev.corrosion.spring.CorrosionTemplate;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.util.matcher.ServerWebExchangeMatcher.MatchResult;

/** An application made of the examples of the manual, with a client. */
final class ExampleApplication implements AutoCloseable {

    static final String GUIDE = "docs/guides/subscriptions.md";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path directory;
    private final URLClassLoader examples;
    private final List<Class<?>> sources = new ArrayList<>(List.of(Base.class));
    private final List<String> properties = new ArrayList<>();
    private @Nullable ConfigurableApplicationContext context;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Base {

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
        static NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }
    }

    /** For readers who do not have Spring Security. */
    @Configuration(proxyBeanMethods = false)
    static class WithoutLogin {

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
        SecurityFilterChain open(HttpSecurity http) {
            return http.securityMatcher(request -> false).build();
        }

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
        SecurityWebFilterChain openReactive(ServerHttpSecurity http) {
            return http.securityMatcher(exchange -> MatchResult.notMatch()).build();
        }
    }

    ExampleApplication(Path directory) throws IOException {
        this.directory = directory;
        this.examples = new URLClassLoader(
                new URL[] {Files.createDirectories(classes()).toUri().toURL()},
                getClass().getClassLoader());
    }

    static MarkdownPage page(String path, UnaryOperator<String> edit) throws IOException {
        String text = edit.apply(Files.readString(Project.ROOT.resolve(path)));
        return MarkdownPage.parse(Path.of(path), text.lines().toList());
    }

    /** Returns the first block of a language on a page. */
    static MarkdownPage.CodeBlock block(String path, String language) throws IOException {
        return page(path, text -> text).blocks().stream()
                .filter(block -> block.language().equals(language))
                .findFirst()
                .orElseThrow();
    }

    /** Adds a class of a page as a bean. Other blocks of the page may need modules that are not here. */
    ExampleApplication with(MarkdownPage page, String className) throws ClassNotFoundException {
        String declaration = "(?s).*(class|record) " + className.replaceAll(".*\\.", "") + "\\b.*";
        List<MarkdownPage.CodeBlock> blocks = page.javaBlocks().stream()
                .filter(block -> block.text().matches(declaration))
                .toList();
        MarkdownPage part = new MarkdownPage(page.path(), page.text(), blocks, page.links(), page.anchors());
        assertThat(JavaBlocks.errors(part, classes())).isEmpty();
        return with(examples.loadClass(className));
    }

    /** Compiles all blocks of a page, and returns one of their classes. */
    Class<?> compile(MarkdownPage page, String className) throws ClassNotFoundException {
        assertThat(JavaBlocks.errors(page, classes())).isEmpty();
        return examples.loadClass(className);
    }

    ExampleApplication with(Class<?>... beans) {
        sources.addAll(List.of(beans));
        return this;
    }

    ExampleApplication withSchema(String sql) throws IOException {
        Path file = Files.writeString(directory.resolve("schema.sql"), sql);
        return withProperties(List.of("corrosion.schema.locations=" + file.toUri()));
    }

    ExampleApplication withProperties(List<String> lines) {
        properties.addAll(lines);
        return this;
    }

    /** Adds the table and the controller of the README. */
    ExampleApplication withReadme() throws IOException, ClassNotFoundException {
        return with(page("README.md", text -> text), "com.example.demo.Inbox")
                .with(WithoutLogin.class)
                .withSchema(block("README.md", "sql").text());
    }

    void start(WebApplicationType stack) {
        context = new SpringApplicationBuilder(new DefaultResourceLoader(examples), sources.toArray(Class<?>[]::new))
                .web(stack)
                .properties(
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "spring.security.user.password=secret", // or a warning shows a generated one
                        "server.shutdown=immediate",
                        "corrosion.cluster.port=0",
                        "corrosion.node.data-directory=" + directory.resolve("data"))
                .properties(properties.toArray(String[]::new))
                .run();
    }

    ConfigurableApplicationContext context() {
        return Objects.requireNonNull(context);
    }

    void write(String sql, Object... parameters) {
        context().getBean(CorrosionTemplate.class).execute(sql, parameters).block();
    }

    int port() {
        return context().getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path));
    }

    HttpResponse<Stream<String>> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    }

    /** Returns the data of the events of a response. */
    static Iterator<String> data(HttpResponse<Stream<String>> response) {
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body()
                .filter(line -> line.startsWith("data:"))
                .map(line -> line.substring("data:".length()))
                .iterator();
    }

    private Path classes() {
        return directory.resolve("classes");
    }

    @Override
    public void close() throws IOException {
        if (context != null) {
            context.close();
        }
        examples.close();
    }
}
