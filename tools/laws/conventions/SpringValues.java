import module java.base;

import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.*;
import org.springframework.boot.context.properties.source.*;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.*;
import org.springframework.core.io.DefaultResourceLoader;

/**
 * Answers each line "DIRECTORY tab PROFILES tab PLATFORM" with a line of JSON: the values that Spring Boot binds, or why
 * it refuses. It stands for an application that binds every key, and has no environment variables.
 */
void main() throws IOException {
    for (String line; (line = IO.readln()) != null; ) {
        String[] fields = line.split("\t", -1);
        try {
            IO.println(json(Map.of("values", values(load(fields[0], fields[1], fields[2])))));
        } catch (RuntimeException error) {
            IO.println(json(Map.of("refusal", error.toString())));
        }
    }
}

ConfigurableEnvironment load(String directory, String profiles, String platform) throws IOException {
    // Like Spring Boot's own environment, this one leaves the choice of profiles to the loader of the files.
    var environment = new AbstractEnvironment() {
        @Override
        protected String doGetActiveProfilesProperty() {
            return null;
        }

        @Override
        protected String doGetDefaultProfilesProperty() {
            return null;
        }
    };
    var given = new HashMap<String, Object>(Map.of("spring.main.cloud-platform", platform));
    if (!profiles.isEmpty()) given.put("spring.profiles.active", profiles);
    environment.getPropertySources().addFirst(new MapPropertySource("given", given));
    ConfigurationPropertySources.attach(environment);
    try (var loader = new URLClassLoader(new URL[] {Path.of(directory).toUri().toURL()})) {
        ConfigDataEnvironmentPostProcessor.applyTo(environment, new DefaultResourceLoader(loader), null);
    }
    environment.getPropertySources().remove("given");
    return environment;
}

Map<String, Object> values(ConfigurableEnvironment environment) {
    var binder = Binder.get(environment);
    var placeholders = new PropertySourcesPlaceholdersResolver(environment);
    var values = new TreeMap<String, Object>();
    var lists = new TreeMap<String, Object>();
    for (var source : ConfigurationPropertySources.get(environment)) {
        if (!(source instanceof IterableConfigurationPropertySource names)) continue;
        for (var name : names) {
            int size = 0;
            while (size < name.getNumberOfElements() && !name.isNumericIndex(size)) size++;
            var start = name.chop(size);
            String key = start.toString().replace("-", "");
            if (size < name.getNumberOfElements()) {
                var element = size + 1 < name.getNumberOfElements()
                    ? ResolvableType.forClassWithGenerics(Map.class, String.class, String.class)
                    : ResolvableType.forClass(String.class);
                var list = Bindable.of(ResolvableType.forClassWithGenerics(List.class, element));
                lists.put(key, binder.bind(start, list).orElse(List.of()));
            } else if (!values.containsKey(key)) {
                values.put(key, placeholders.resolvePlaceholders(source.getConfigurationProperty(name).getValue()));
            }
        }
    }
    values.putAll(lists);
    return values;
}

String json(Object value) {
    if (value instanceof Map<?, ?> map) {
        var entries = map.entrySet().stream().map(entry -> json(entry.getKey()) + ":" + json(entry.getValue()));
        return entries.collect(Collectors.joining(",", "{", "}"));
    }
    if (value instanceof List<?> list) {
        return list.stream().map(this::json).collect(Collectors.joining(",", "[", "]"));
    }
    var units = value.toString().chars().mapToObj(unit -> String.format("\\u%04x", unit));
    return units.collect(Collectors.joining("", "\"", "\""));
}
