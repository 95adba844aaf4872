package io.gramme.spring.session;

import jakarta.servlet.http.HttpSession;
import java.util.Optional;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Finds the session of the servlet request that the calling thread is serving. Spring Web is optional. */
final class CurrentRequest {
    private static final boolean SPRING_WEB_PRESENT =
            isPresent("org.springframework.web.context.request.RequestContextHolder")
                    && isPresent("jakarta.servlet.http.HttpSession");

    private CurrentRequest() {}

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, CurrentRequest.class.getClassLoader());
    }

    static Optional<SessionId> sessionId() {
        return SPRING_WEB_PRESENT ? Servlet.sessionId() : Optional.empty();
    }

    /** Loaded only if the classes that it uses are present. */
    private static final class Servlet {
        static Optional<SessionId> sessionId() {
            if (!(RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes)) {
                return Optional.empty();
            }
            HttpSession session = attributes.getRequest().getSession(false);
            return session == null ? Optional.empty() : SessionId.parse(session.getId());
        }
    }
}
