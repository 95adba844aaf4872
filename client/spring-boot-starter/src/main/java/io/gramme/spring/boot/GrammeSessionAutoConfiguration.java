package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import io.gramme.spring.JavaCodec;
import io.gramme.spring.session.GrammeSessionRepository;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.autoconfigure.session.SessionAutoConfiguration;
import org.springframework.boot.autoconfigure.session.SessionProperties;
import org.springframework.boot.autoconfigure.web.ServerProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;

/**
 * Stores HTTP sessions in Gramme if {@code gramme.session.enabled=true} and there is no other
 * {@link SessionRepository}.
 */
@AutoConfiguration(after = GrammeAutoConfiguration.class, before = SessionAutoConfiguration.class)
@ConditionalOnClass(SpringHttpSessionConfiguration.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnProperty("gramme.session.enabled")
@ConditionalOnBean(GrammeClient.class)
@ConditionalOnMissingBean(SessionRepository.class)
@EnableConfigurationProperties({ServerProperties.class, SessionProperties.class})
@Import(SpringHttpSessionConfiguration.class)
public class GrammeSessionAutoConfiguration implements BeanClassLoaderAware {
    private ClassLoader classes = GrammeSessionAutoConfiguration.class.getClassLoader();

    @Override
    public void setBeanClassLoader(ClassLoader loader) {
        classes = loader;
    }

    @Bean
    GrammeSessionRepository sessionRepository(
            GrammeClient client, GrammeProperties properties, SessionProperties session, ServerProperties server) {
        GrammeSessionRepository sessions = new GrammeSessionRepository(
                client, properties.session().bucket(), new JavaCodec(classes), Clock.systemUTC(), new SecureRandom());
        Duration timeout =
                session.determineTimeout(() -> server.getServlet().getSession().getTimeout());
        if (timeout != null) {
            sessions.setDefaultMaxInactiveInterval(timeout);
        }
        return sessions;
    }
}
