package io.gramme.examples.boot;

import io.gramme.spring.session.GrammeSessionRepository;
import jakarta.servlet.http.HttpSession;
import java.security.Principal;
import java.time.Instant;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Shows customers where else they are logged in, and lets them end those sessions. */
@RestController
class SessionsController {
    private final GrammeSessionRepository sessions;

    record OtherSession(String id, Instant lastAccess) {}

    SessionsController(GrammeSessionRepository sessions) {
        this.sessions = sessions;
    }

    /**
     * Omits the current session, whose id is the cookie's secret. The other ids are handles, which are safe to show.
     */
    @GetMapping("/sessions")
    List<OtherSession> others(Principal customer, HttpSession current) {
        return sessions.findByPrincipalName(customer.getName()).values().stream()
                .filter(session -> !session.getId().equals(current.getId()))
                .map(session -> new OtherSession(session.getId(), session.getLastAccessedTime()))
                .toList();
    }

    @DeleteMapping("/sessions/{id}")
    void logOut(Principal customer, @PathVariable String id) {
        if (!sessions.findByPrincipalName(customer.getName()).containsKey(id)) {
            throw new ResponseStatusException(HttpStatus.NOT_FOUND);
        }
        sessions.deleteById(id);
    }

    @DeleteMapping("/sessions")
    void logOutEverywhere(Principal customer) {
        sessions.findByPrincipalName(customer.getName()).keySet().forEach(sessions::deleteById);
    }
}
