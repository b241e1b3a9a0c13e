package dev.corrosion.discovery.position;

import feign.FeignException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.HttpExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;
import org.springframework.web.util.UriComponentsBuilder;

/** A way to call the {@link Fleet}. */
@NullUnmarked
interface Client {

    /** Returns the body of the response, whatever its status is. */
    String call(HttpMethod method, String service, String path);

    static Client browser(ConfigurableApplicationContext gateway, CookieManager cookies) {
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .cookieHandler(cookies)
                .build();
        return (method, service, path) -> {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + Fleet.port(gateway) + path))
                    .method(method.name(), HttpRequest.BodyPublishers.noBody())
                    .header(Fleet.SERVICE, service)
                    .build();
            try {
                return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        };
    }

    static Client restClient(ApplicationContext caller) {
        RestClient client = rest(caller);
        return (method, service, path) ->
                client.method(method).uri("http://" + service + path).retrieve().body(String.class);
    }

    private static RestClient rest(ApplicationContext caller) {
        return caller.getBean(RestClient.Builder.class)
                .clone()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .defaultStatusHandler(status -> true, (request, response) -> {})
                .build();
    }

    static Client webClient(WebClient client) {
        return (method, service, path) -> client.method(method)
                .uri("http://" + service + path)
                .exchangeToMono(response -> response.bodyToMono(String.class))
                .block();
    }

    interface Exchanges {
        @HttpExchange
        String call(HttpMethod method, URI uri);
    }

    static Client httpExchange(ApplicationContext caller) {
        Exchanges client = HttpServiceProxyFactory.builderFor(RestClientAdapter.create(rest(caller)))
                .build()
                .createClient(Exchanges.class);
        return (method, service, path) -> client.call(method, URI.create("http://" + service + path));
    }

    interface Feign {
        @GetMapping("/{action}")
        String get(@PathVariable("action") String action, @RequestParam Map<String, String> query);

        @PostMapping("/{action}")
        String post(@PathVariable("action") String action, @RequestParam Map<String, String> query);
    }

    static Client feign(ApplicationContext caller) {
        Map<String, Feign> clients = new HashMap<>();
        return (method, service, path) -> {
            Feign client = clients.computeIfAbsent(service, name -> new FeignClientBuilder(caller)
                    .forType(Feign.class, name)
                    .build());
            var uri = UriComponentsBuilder.fromUriString(path).build();
            String action = uri.getPathSegments().get(0);
            Map<String, String> query = uri.getQueryParams().toSingleValueMap();
            try {
                return method.equals(HttpMethod.GET) ? client.get(action, query) : client.post(action, query);
            } catch (FeignException.InternalServerError e) {
                return e.contentUTF8();
            }
        };
    }
}
