// What every kind of plugin receives from the worker.

/** Unparsed settings by name, as in a properties file. */
export type Properties = Readonly<Record<string, string>>

export interface PluginMode {
  /**
   * Whether the worker is in strict mode (`kafkette.strict`), in which a reimplementation of a Java
   * plugin must not be more lenient than the Java plugin.
   */
  readonly strict?: boolean
  /** Whether the plugin may contact Amazon Web Services (`kafkette.allow.aws`). */
  readonly allowsAws?: boolean
}

/** What the contexts of connectors, tasks, converters and transforms have in common. */
export interface PluginContext extends PluginMode {
  warn(message: string): void
  /** @internal Logs a `plugin.differs` warning. See `followsJava`. */
  readonly reportDifference?: (message: string, setting?: string) => void
  /** @internal The caller reports notices and unknown settings itself, so the plugin does not. */
  readonly omitsNotices?: boolean
  /** @internal Logs at the level `info`. */
  readonly inform?: (message: string) => void
}
