import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.*;
import java.util.stream.Collectors;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.*;
import org.springframework.boot.context.properties.source.*;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.*;
import org.springframework.core.io.DefaultResourceLoader;

/** Answers each line "DIRECTORY tab PROFILES tab PLATFORM" with a line of JSON: the values that Spring Boot binds. */
public class SpringValues {
    public static void main(String[] arguments) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] fields = line.split("\t", -1);
            try {
                System.out.println(json(values(fields[0], fields[1], fields[2])));
            } catch (RuntimeException error) {
                System.out.println(json(error.toString()));
            }
        }
    }

    static Map<String, Object> values(String directory, String profiles, String platform) throws Exception {
        var environment = new AbstractEnvironment() {};
        var given = new HashMap<String, Object>(Map.of("spring.main.cloud-platform", platform));
        if (!profiles.isEmpty()) given.put("spring.profiles.active", profiles);
        environment.getPropertySources().addFirst(new MapPropertySource("given", given));
        try (var loader = new URLClassLoader(new URL[] {Path.of(directory).toUri().toURL()})) {
            ConfigDataEnvironmentPostProcessor.applyTo(environment, new DefaultResourceLoader(loader), null);
        }
        environment.getPropertySources().remove("given");

        // This binder leaves placeholders as they are.
        var sources = ConfigurationPropertySources.from(environment.getPropertySources());
        var binder = new Binder(sources);
        var values = new TreeMap<String, Object>();
        var lists = new TreeMap<String, Object>();
        for (var source : sources) {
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
                } else {
                    values.putIfAbsent(key, source.getConfigurationProperty(name).getValue());
                }
            }
        }
        values.putAll(lists);
        return values;
    }

    static String json(Object value) {
        if (value instanceof Map<?, ?> map) {
            var entries = map.entrySet().stream().map(entry -> json(entry.getKey()) + ":" + json(entry.getValue()));
            return entries.collect(Collectors.joining(",", "{", "}"));
        }
        if (value instanceof List<?> list) {
            return list.stream().map(SpringValues::json).collect(Collectors.joining(",", "[", "]"));
        }
        var units = value.toString().chars().mapToObj(unit -> String.format("\\u%04x", unit));
        return units.collect(Collectors.joining("", "\"", "\""));
    }
}
