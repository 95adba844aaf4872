package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import io.gramme.spring.JavaCodec;
import io.gramme.spring.session.GrammeSessionRepository;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.session.autoconfigure.SessionTimeout;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;
import org.springframework.web.filter.RequestContextFilter;

/**
 * Stores HTTP sessions in Gramme if {@code gramme.session.enabled=true} and there is no other
 * {@link SessionRepository}. Spring Boot then configures the cookie and registers the filter.
 */
@AutoConfiguration(
        after = GrammeAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.autoconfigure.web.servlet.WebMvcAutoConfiguration",
            "org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration"
        },
        beforeName = {
            "org.springframework.boot.autoconfigure.session.SessionAutoConfiguration",
            "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration"
        })
@ConditionalOnClass(SpringHttpSessionConfiguration.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@Conditional(FeatureChecks.SessionsRequested.class)
@ConditionalOnBean(GrammeClient.class)
@ConditionalOnMissingBean(SessionRepository.class)
@Import(SpringHttpSessionConfiguration.class)
public class GrammeSessionAutoConfiguration implements BeanClassLoaderAware {
    private ClassLoader classLoader = GrammeSessionAutoConfiguration.class.getClassLoader();

    @Override
    public void setBeanClassLoader(ClassLoader loader) {
        classLoader = loader;
    }

    @Bean
    GrammeSessionRepository sessionRepository(
            GrammeClient client,
            GrammeProperties properties,
            Environment environment,
            ObjectProvider<TimeoutBean> timeoutBean) {
        String bucket = properties.session().bucket();
        Settings.requireBucket("gramme.session.bucket", bucket);
        GrammeSessionRepository sessions = new GrammeSessionRepository(
                client, bucket, new JavaCodec(classLoader), Clock.systemUTC(), new SecureRandom());
        Optional.ofNullable(timeoutBean.getIfAvailable())
                .flatMap(TimeoutBean::timeout)
                .or(() -> timeoutProperty(new Settings(environment)))
                .ifPresent(sessions::setDefaultMaxInactiveInterval);
        return sessions;
    }

    /**
     * Lets a lookup in Spring Security's filters recognize the current request's session. Boot registers such a filter
     * only with its own configuration of Spring MVC, which {@code @EnableWebMvc} turns off.
     */
    @Bean
    @ConditionalOnMissingBean(RequestContextFilter.class)
    CurrentRequestFilter grammeRequestContextFilter() {
        return new CurrentRequestFilter();
    }

    /** Has the order of Boot's filter, whose package differs between versions: before Spring Security. */
    static final class CurrentRequestFilter extends RequestContextFilter implements Ordered {
        @Override
        public int getOrder() {
            return -105;
        }
    }

    /** Reads the properties as Spring Boot does, whose classes for them differ between versions. */
    private static Optional<Duration> timeoutProperty(Settings settings) {
        return Stream.of("spring.session.timeout", "server.servlet.session.timeout")
                .map(settings::text)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .map(text -> DurationStyle.detectAndParse(text, ChronoUnit.SECONDS));
    }

    /** The timeout of Boot 4's {@code SessionTimeout} bean, which an application can replace. */
    interface TimeoutBean {
        Optional<Duration> timeout();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SessionTimeout.class)
    static class Boot4 {
        @Bean
        TimeoutBean grammeSessionTimeout(ObjectProvider<SessionTimeout> bean) {
            return () -> Optional.ofNullable(bean.getIfAvailable()).map(SessionTimeout::getTimeout);
        }
    }
}
