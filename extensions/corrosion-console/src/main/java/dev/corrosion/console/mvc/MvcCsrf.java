package dev.corrosion.console.mvc;

import dev.corrosion.console.Console;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.web.HttpRequestHandler;

/** Gives the page the CSRF token of Spring Security, without which the application would refuse its queries. */
public final class MvcCsrf implements HttpRequestHandler {

    private final HttpRequestHandler console;

    public MvcCsrf(HttpRequestHandler console) {
        this.console = console;
    }

    @Override
    public void handleRequest(HttpServletRequest request, HttpServletResponse response)
            throws jakarta.servlet.ServletException, IOException {
        if (request.getRequestURI().endsWith(Console.FIRST_DATA)
                && request.getAttribute(CsrfToken.class.getName()) instanceof CsrfToken token) {
            response.setHeader(Console.CSRF, token.getHeaderName() + " " + token.getToken());
        }
        console.handleRequest(request, response);
    }
}
