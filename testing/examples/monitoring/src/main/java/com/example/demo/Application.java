package com.example.demo;

// @imports docs/deploy/production.md java `EndpointRequest`
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

@SpringBootApplication
class Application {

    @Bean
    SecurityFilterChain filterChain(HttpSecurity http) {
        return http.formLogin(Customizer.withDefaults())
                .authorizeHttpRequests(requests -> requests
                        // @code docs/deploy/production.md java `EndpointRequest`
                        .anyRequest()
                        .authenticated())
                .build();
    }
}
