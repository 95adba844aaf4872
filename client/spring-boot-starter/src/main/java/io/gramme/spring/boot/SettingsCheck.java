package io.gramme.spring.boot;

import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Stops the application, before any bean is created, if a property is unknown or a requested feature is missing.
 *
 * <p>Values are checked later, by the beans that use them: a test may supply a value only after it has started a
 * container.
 */
final class SettingsCheck implements BeanFactoryPostProcessor, ApplicationContextAware {
    @SuppressWarnings("NullAway.Init")
    private ApplicationContext context;

    @Override
    public void setApplicationContext(ApplicationContext application) {
        context = application;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        ConfigurableEnvironment environment = (ConfigurableEnvironment) context.getEnvironment();
        List<String> problems = new ArrayList<>(new PropertyNames(beans, environment).problems());
        FeatureChecks features = new FeatureChecks(beans, new Settings(environment));
        features.warnAboutUnusedSections();
        features.cacheProblem().ifPresent(problems::add);
        features.sessionProblem(context).ifPresent(problems::add);
        if (!problems.isEmpty()) {
            throw new InvalidSettingsException(String.join(System.lineSeparator(), problems));
        }
    }
}
