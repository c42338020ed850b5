// The interface to the user's jars. fixture/connect/java implements it with a JVM.
import type { AnyPlugin, Properties } from '../../api/plugin-types.ts'

export interface JarClass {
  readonly className: string
  /** A class that implements several plugin interfaces is listed once for each. */
  readonly kind: Exclude<AnyPlugin['kind'], 'config-provider'>
  readonly classPath: readonly string[]
}

export interface JarDescription {
  readonly version: string | null
  /** The type of each setting in the plugin's ConfigDef, such as `PASSWORD`. */
  readonly types: Readonly<Record<string, string>>
}

export interface JarProblem {
  readonly setting: string
  readonly message: string
}

export type JarOutcome<Result> =
  | { readonly kind: 'returned'; readonly result: Result }
  | { readonly kind: 'threw'; readonly message: string }
  /** The plugin could not do operations such as "connect to db:5432", which may change the result. */
  | { readonly kind: 'blocked'; readonly operations: readonly string[]; readonly result?: Result }
  /** The outcome says nothing about production, as after a timeout. */
  | { readonly kind: 'unknown'; readonly reason: string }

export interface PluginJars {
  readonly classes: readonly JarClass[]
  readonly allowsConnections: boolean
  describe(plugin: JarClass): Promise<JarOutcome<JarDescription>>
  /** Checks each value against the ConfigDef, and passes none of them to the plugin's code. */
  parse(plugin: JarClass, settings: Properties): Promise<JarOutcome<readonly JarProblem[]>>
  /** Calls a connector's `validate`, or validates and configures any other plugin. */
  validate(plugin: JarClass, settings: Properties): Promise<JarOutcome<readonly JarProblem[]>>
  /** Whether a class of the plugin's vendor has this string constant. */
  hasConstant(plugin: JarClass, text: string): boolean
}

/** What the jars say about one plugin of a connector. */
export interface JarResult {
  readonly className: string
  readonly version: string | null
  /** The settings in its ConfigDef. */
  readonly names: ReadonlySet<string>
  readonly verdict: 'accepted' | 'rejected' | 'unknown'
  /** Whether the settings were converted from the jar's release of Debezium to the current one. */
  readonly isConverted?: boolean
  hasConstant(text: string): boolean
}
