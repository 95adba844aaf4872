package io.gramme.examples.boot;

import io.gramme.spring.session.GrammeSessionRepository;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpStatus;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.crypto.factory.PasswordEncoderFactories;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.HttpStatusEntryPoint;
import org.springframework.security.web.authentication.logout.HttpStatusReturningLogoutSuccessHandler;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;

/**
 * Lets a customer log in on at most two devices. So that the shop can be tried with curl, anyone may act as the
 * warehouse, there are no CSRF tokens, and it responds with status codes instead of redirects. Do not copy the first
 * two into a real application.
 */
@Configuration(proxyBeanMethods = false)
class ShopSecurity {
    @Bean
    SecurityFilterChain security(HttpSecurity http, GrammeSessionRepository sessions) throws Exception {
        http.sessionManagement(management ->
                management.maximumSessions(2).sessionRegistry(new SpringSessionBackedSessionRegistry<>(sessions)));

        return http.authorizeHttpRequests(requests -> requests.requestMatchers("/orders", "/sessions/**")
                        .authenticated()
                        .anyRequest()
                        .permitAll())
                .formLogin(login -> login.successHandler((request, response, customer) -> {})
                        .failureHandler((request, response, failure) -> response.setStatus(401)))
                .logout(logout -> logout.logoutSuccessHandler(new HttpStatusReturningLogoutSuccessHandler()))
                .exceptionHandling(
                        errors -> errors.authenticationEntryPoint(new HttpStatusEntryPoint(HttpStatus.UNAUTHORIZED)))
                .csrf(AbstractHttpConfigurer::disable)
                .build();
    }

    @Bean
    PasswordEncoder passwords() {
        return PasswordEncoderFactories.createDelegatingPasswordEncoder();
    }
}
