import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.jar.JarFile;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.transforms.Transformation;

/**
 * Prints the settings of Debezium's connectors and transforms, as a line of JSON for each directory
 * of jars after the first, which has Hibernate. A plugin's ConfigDef omits many settings, so this
 * also reads the constants of Debezium's type Field.
 */
public class DebeziumSettings {
  private static final String FIELD = "io.debezium.config.Field";

  /** The bytes of each class, as text. */
  private final Map<String, String> classes = new TreeMap<>();
  private final ClassLoader loader;

  public static void main(String[] args) throws Exception {
    for (int index = 1; index < args.length; index++) {
      var release = new DebeziumSettings(new File(args[index]), new File(args[0]));
      System.out.println(new ObjectMapper().writeValueAsString(release.describePlugins()));
    }
  }

  DebeziumSettings(File directory, File libraries) throws Exception {
    var urls = new ArrayList<URL>();
    for (File file : directory.listFiles()) {
      urls.add(file.toURI().toURL());
      if (file.getName().startsWith("debezium-")) readClasses(file);
    }
    for (File file : libraries.listFiles()) {
      if (!file.getName().startsWith("debezium-")) urls.add(file.toURI().toURL());
    }

    loader = new URLClassLoader(urls.toArray(URL[]::new));
    Thread.currentThread().setContextClassLoader(loader);
  }

  private void readClasses(File file) throws Exception {
    try (var jar = new JarFile(file)) {
      for (var entry : Collections.list(jar.entries())) {
        if (!entry.getName().matches("io/debezium/(?!ddl/).*\\.class")) continue;
        var text = new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
        classes.put(entry.getName().replace(".class", "").replace('/', '.'), text);
      }
    }
  }

  private Map<String, Object> describePlugins() throws Exception {
    var plugins = new TreeMap<String, Object>();
    for (String name : classes.keySet()) {
      // The scripting transforms have an archive of their own.
      if (name.matches(".*\\.(Filter|ContentBasedRouter|scripting\\..*|tracing\\..*)")) continue;
      if (name.matches(".*\\.(Postgres|MySql|MongoDb|JdbcSink)Connector")) {
        plugins.put(name, describeConnector(loader.loadClass(name)));
      } else if (name.contains(".transforms.")) {
        Class<?> type = loader.loadClass(name);
        if (Transformation.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers())) {
          plugins.put(name, describeTransform(type));
        }
      }
    }
    return plugins;
  }

  private Map<String, Map<String, Object>> describeConnector(Class<?> type) throws Exception {
    var settings = new TreeMap<String, Map<String, Object>>();
    var member = loader.loadClass(type.getName() + "Config").getDeclaredField("ALL_FIELDS");
    member.setAccessible(true);
    Object fields = member.get(null);
    for (Object field : (Iterable<?>) fields) addField(settings, field);
    addKeys(settings, ((Connector) type.getConstructor().newInstance()).config());

    for (String name : rejectedNames(fields, Map.of())) settings.get(name).put("isRequired", true);

    // This list has a validator, but recommends no values.
    String skipped = "skipped.operations";
    var entries = new ArrayList<String>();
    for (String entry : List.of("c", "d", "none", "r", "t", "u")) {
      if (!rejectedNames(fields, Map.of(skipped, entry)).contains(skipped)) entries.add(entry);
    }
    if (settings.containsKey(skipped)) settings.get(skipped).put("entries", entries);

    String common = "config|heartbeat|pipeline|schema";
    String shared = switch (type.getSimpleName()) {
      case "JdbcSinkConnector" -> "sink";
      case "MongoDbConnector" -> common;
      case "PostgresConnector" -> common + "|relational(?!\\.[hH]istor)";
      default -> common + "|relational|storage|connector\\.binlog(?!\\.converters)";
    };
    String own = type.getPackageName() + "\\.(?!transforms|sink|converters).*";
    for (String pattern : List.of(own, "io\\.debezium\\.(" + shared + ")\\..*")) {
      for (String name : classes.keySet()) {
        if (name.matches(pattern)) addConstants(settings, name, classes.get(name));
      }
    }

    // The relational connectors share a base class, but each filters by only one of these.
    String unused = type.getSimpleName().equals("PostgresConnector") ? "database" : "schema";
    settings.keySet().removeIf(name -> name.matches(unused + "\\..*list"));
    return settings;
  }

  /** Unlike the connector's validator, this does not connect to a database. */
  private List<String> rejectedNames(Object fields, Map<String, String> settings) throws Exception {
    Class<?> type = loader.loadClass("io.debezium.config.Configuration");
    Object configuration = type.getMethod("from", Map.class).invoke(null, settings);
    var results = (Map<?, ?>) type.getMethod("validate", fields.getClass()).invoke(configuration, fields);

    return results.values().stream()
        .map(ConfigValue.class::cast)
        .filter(value -> !value.errorMessages().isEmpty())
        .map(ConfigValue::name)
        .toList();
  }

  private Map<String, Map<String, Object>> describeTransform(Class<?> type) throws Exception {
    var settings = new TreeMap<String, Map<String, Object>>();
    String code = "";
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      code += classes.getOrDefault(each.getName(), "");
    }

    for (String name : classes.keySet()) {
      if (!code.contains(name.replace('.', '/'))) continue;
      addConstants(settings, name, name.endsWith("ConfigDefinition") ? classes.get(name) : code);
    }
    String definition = type.getName() + "ConfigDefinition";
    if (classes.containsKey(definition)) addConstants(settings, definition, classes.get(definition));
    addKeys(settings, ((Transformation<?>) type.getConstructor().newInstance()).config());
    return settings;
  }

  /** Adds the constants of a class that `code` refers to. */
  private void addConstants(Map<String, Map<String, Object>> settings, String name, String code) throws Exception {
    if (!classes.get(name).contains("L" + FIELD.replace('.', '/') + ";")) return;
    for (var member : loader.loadClass(name).getDeclaredFields()) {
      boolean isConstant = Modifier.isStatic(member.getModifiers()) && member.getType().getName().equals(FIELD);
      if (!isConstant || !code.contains(member.getName())) continue;
      member.setAccessible(true);
      addField(settings, member.get(null));
    }
  }

  private void addField(Map<String, Map<String, Object>> settings, Object field) throws Exception {
    Object recommender = call(field, "recommender");
    Object choices = null;
    if (recommender != null && recommender.getClass().getSimpleName().equals("EnumRecommender")) {
      var member = recommender.getClass().getDeclaredField("validValues");
      member.setAccessible(true);
      choices = new TreeSet<>((Collection<?>) member.get(recommender));
    }
    add(settings, call(field, "name"), call(field, "type"), call(field, "defaultValue"), choices);

    if (!classes.get(FIELD).contains("deprecatedAliases")) return;
    for (Object alias : (Collection<?>) call(field, "deprecatedAliases")) {
      add(settings, alias, call(field, "type"), null, choices);
    }
  }

  private static void addKeys(Map<String, Map<String, Object>> settings, ConfigDef definition) {
    if (definition == null) return;
    for (var key : definition.configKeys().values()) {
      add(settings, key.name, key.type, key.hasDefault() ? key.defaultValue : null, null);
    }
  }

  private static void add(
      Map<String, Map<String, Object>> settings, Object name, Object type, Object value, Object choices) {
    var facts = new TreeMap<String, Object>();
    String text = value instanceof Class<?> named ? named.getName() : Objects.toString(value, "");
    if (!text.isEmpty() && !text.equals("[]")) facts.put("default", text);
    if (choices != null) facts.put("choices", choices);
    if (type.toString().matches("BOOLEAN|INT|LONG")) facts.put("type", type.toString().toLowerCase(Locale.ROOT));
    settings.putIfAbsent(name.toString(), facts);
  }

  private static Object call(Object target, String method) throws Exception {
    return target.getClass().getMethod(method).invoke(target);
  }
}
