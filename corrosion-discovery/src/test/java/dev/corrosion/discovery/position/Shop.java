package dev.corrosion.discovery.position;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import jakarta.servlet.http.HttpSession;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.session.MapSession;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.ReactiveMapSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.web.http.CookieHttpSessionIdResolver;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.session.web.server.session.SpringSessionWebSessionStore;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.WebSession;
import org.springframework.web.server.session.DefaultWebSessionManager;
import org.springframework.web.server.session.WebSessionManager;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A service with orders, and with sessions that Spring Session keeps in a table. Each write answers with its number of rows. */
@NullUnmarked
final class Shop {

    static final String SCHEMA = """
            CREATE TABLE orders (id TEXT PRIMARY KEY, state TEXT, version INTEGER);
            CREATE TABLE sessions (id TEXT PRIMARY KEY, user TEXT);
            """;

    private Shop() {}

    @RestController
    static class Orders {

        private final Corrosion corrosion;

        Orders(Corrosion corrosion) {
            this.corrosion = corrosion;
        }

        @PostMapping("/create")
        String create(@RequestParam("id") String id) {
            return write("INSERT INTO orders VALUES (?, 'new', 1) ON CONFLICT DO NOTHING", id);
        }

        /** On the servlet stack, this is an asynchronous request. */
        @PostMapping("/set")
        Mono<String> set(@RequestParam("id") String id, @RequestParam("state") String state) {
            return Mono.fromSupplier(() -> write("UPDATE orders SET state = ? WHERE id = ?", state, id))
                    .subscribeOn(Schedulers.boundedElastic());
        }

        @PostMapping("/edit-first-version")
        String editFirstVersion(@RequestParam("id") String id) {
            return write("UPDATE orders SET version = 2 WHERE id = ? AND version = 1", id);
        }

        @PostMapping("/delete")
        String delete(@RequestParam("id") String id) {
            return write("DELETE FROM orders WHERE id = ?", id);
        }

        @PostMapping("/create-and-fail")
        String createAndFail(@RequestParam("id") String id) {
            throw new IllegalStateException("failed after writing " + create(id));
        }

        @GetMapping("/state")
        String state(@RequestParam("id") String id) {
            return corrosion.query(Statement.of("SELECT state FROM orders WHERE id = ?", id)).stream()
                    .map(row -> row.getString("state"))
                    .findFirst()
                    .orElse("none");
        }

        private String write(String sql, Object... parameters) {
            return String.valueOf(corrosion.write(Statement.of(sql, parameters)).rowsAffected());
        }
    }

    @Import({Orders.class, Servlet.Login.class})
    static class Servlet {

        @Bean
        FilterRegistrationBean<SessionRepositoryFilter<MapSession>> sessions(Corrosion corrosion) {
            var filter = new SessionRepositoryFilter<>(new MapSessionRepository(new Sessions(corrosion)));
            DefaultCookieSerializer likeWebFlux = new DefaultCookieSerializer();
            likeWebFlux.setUseBase64Encoding(false);
            CookieHttpSessionIdResolver cookies = new CookieHttpSessionIdResolver();
            cookies.setCookieSerializer(likeWebFlux);
            filter.setHttpSessionIdResolver(cookies);
            var registration = new FilterRegistrationBean<>(filter);
            registration.setOrder(SessionRepositoryFilter.DEFAULT_ORDER);
            return registration;
        }

        @RestController
        static class Login {
            @GetMapping("/login")
            String login(@RequestParam("id") String user, HttpSession session) {
                session.setAttribute("user", user);
                return "welcome";
            }

            @GetMapping("/user")
            String user(HttpSession session) {
                return String.valueOf(session.getAttribute("user"));
            }
        }
    }

    @Import({Orders.class, Reactive.Login.class})
    static class Reactive {

        /** Tomcat is on the class path, too. */
        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @Bean
        WebSessionManager webSessionManager(Corrosion corrosion) {
            DefaultWebSessionManager manager = new DefaultWebSessionManager();
            manager.setSessionStore(
                    new SpringSessionWebSessionStore<>(new ReactiveMapSessionRepository(new Sessions(corrosion))));
            return manager;
        }

        @RestController
        static class Login {
            @GetMapping("/login")
            String login(@RequestParam("id") String user, WebSession session) {
                session.getAttributes().put("user", user);
                return "welcome";
            }

            @GetMapping("/user")
            String user(WebSession session) {
                return String.valueOf(session.getAttributes().get("user"));
            }
        }
    }

    private static final class Sessions extends AbstractMap<String, Session> {

        private final Corrosion corrosion;

        Sessions(Corrosion corrosion) {
            this.corrosion = corrosion;
        }

        @Override
        public Session put(String id, Session session) {
            corrosion.write(Statement.of(
                    "INSERT INTO sessions VALUES (?, ?) ON CONFLICT DO UPDATE SET user = excluded.user",
                    id,
                    session.<String>getAttribute("user")));
            return null;
        }

        @Override
        public Session get(Object id) {
            List<String> users = corrosion.query(Statement.of("SELECT user FROM sessions WHERE id = ?", id)).stream()
                    .map(row -> row.getString("user"))
                    .toList();
            if (users.isEmpty()) {
                return null;
            }
            MapSession session = new MapSession((String) id);
            session.setAttribute("user", users.get(0));
            return session;
        }

        @Override
        public Set<Map.Entry<String, Session>> entrySet() {
            return Set.of();
        }
    }
}
