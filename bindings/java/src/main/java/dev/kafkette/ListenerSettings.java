package dev.kafkette;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates a broker's listener settings into the options from which a cluster derives them. */
final class ListenerSettings {
  private static final Pattern LISTENER = Pattern.compile("([\\w-]+)://(.*):(\\d{1,5})");
  private static final List<String> LOCAL_HOSTS =
      List.of("", "localhost", "127.0.0.1", "0.0.0.0", "[::]", "[::1]");

  private record Listener(String name, String host, int port) {}

  private final Map<String, Object> settings;

  private ListenerSettings(Map<String, Object> settings) {
    this.settings = new LinkedHashMap<>(settings);
  }

  /** Returns the same options if their properties have no "listeners". */
  static ClusterOptions translate(ClusterOptions options) {
    return options.values.get("properties") instanceof Map<?, ?> all && all.containsKey("listeners")
        ? new ListenerSettings(Json.cast(all)).applyTo(options)
        : options;
  }

  private ClusterOptions applyTo(ClusterOptions options) {
    Listener bound = takeClientListener();
    requirePlaintext(bound);

    Listener advertised =
        takeListeners("advertised.listeners").stream()
            .filter(listener -> listener.name().equals(bound.name()))
            .findFirst()
            .orElse(bound);
    if (advertised.port() != bound.port() && advertised.port() != 0) {
      throw new KafketteException(
          "CONFIG",
          "advertised.listeners must have the port of listeners, %d, not %d"
              .formatted(bound.port(), advertised.port()));
    }

    // The listeners override "port", and the brokers replicate over the one that remains.
    settings.remove("port");
    settings.remove("inter.broker.listener.name");

    ClusterOptions result = options.with("properties", settings);
    if (!LOCAL_HOSTS.contains(advertised.host())) {
      result = result.with("advertisedHost", advertised.host());
    }
    return bound.port() == 0 ? result : result.with("port", bound.port());
  }

  private Listener takeClientListener() {
    List<String> controllers = take("controller.listener.names", "CONTROLLER");
    List<Listener> listeners = takeListeners("listeners");
    listeners.removeIf(each -> controllers.stream().anyMatch(each.name()::equalsIgnoreCase));
    if (listeners.isEmpty()) {
      throw new KafketteException(
          "CONFIG", "listeners needs one for clients, such as PLAINTEXT://localhost:9092");
    }

    for (Listener other : listeners.subList(1, listeners.size())) {
      Engine.warn("Listener " + other.name() + " is not opened: a broker has only its first one");
    }
    return listeners.get(0);
  }

  private void requirePlaintext(Listener listener) {
    String protocol = listener.name();
    for (String entry : take("listener.security.protocol.map", "")) {
      String[] parts = entry.toUpperCase(Locale.ROOT).split("\\s*:\\s*", 2);
      if (parts.length == 2 && parts[0].equals(listener.name())) {
        protocol = parts[1];
      }
    }

    if (protocol.matches("SSL|SASL_.*")) {
      throw new KafketteException(
          "CONFIG",
          "Listener %s must use PLAINTEXT, not %s. ".formatted(listener.name(), protocol)
              + "For TLS or SASL, register a KafketteExtension with ClusterOptions.tls or user");
    }
  }

  private List<Listener> takeListeners(String setting) {
    List<Listener> listeners = new ArrayList<>();
    for (String entry : take(setting, "")) {
      Matcher parts = LISTENER.matcher(entry);
      if (!parts.matches()) {
        throw new KafketteException(
            "CONFIG", "Each of " + setting + " must be NAME://host:port, not \"" + entry + "\"");
      }

      String name = parts.group(1).toUpperCase(Locale.ROOT);
      listeners.add(new Listener(name, parts.group(2), Integer.parseInt(parts.group(3))));
    }
    return listeners;
  }

  /** Removes a setting, and returns the items of its list. */
  private List<String> take(String setting, String fallback) {
    String text = settings.getOrDefault(setting, fallback).toString().strip();
    settings.remove(setting);
    return text.isEmpty() ? List.of() : List.of(text.split("\\s*,\\s*"));
  }
}
