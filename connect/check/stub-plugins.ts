// A stub replaces a plugin class that Kafkette lacks. It accepts every setting, so that the rest of
// its connector can still be validated.
import { distance } from 'fastest-levenshtein'
import { ConfigDef } from '../../src/base/config-def.ts'
import { ConnectError } from '../api/errors.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import { ALL_KINDS, classNamed } from '../config/plugin-settings.ts'
import { simpleName, Plugins } from '../plugins/plugins.ts'
import type { ConnectorFindings } from './findings.ts'
import type { JarClass } from './jars/plugin-jars.ts'
import { hasPlaceholder } from './placeholders.ts'

const NO_SETTINGS = new ConfigDef([])
const CLASS_NAME = /^[\p{L}_][\p{L}\d_$]*(?:\.[\p{L}\d_$]+)*$/u
/** Kafkette has every plugin of these packages. */
const COMPLETE_PACKAGES =
  /^org\.apache\.kafka\.connect\.(?:transforms|json|storage|converters|file|mirror)\./

export interface ClassSetting {
  readonly name: string
  readonly className: string
  readonly kind: JarClass['kind']
  readonly prefix: string
  /** The plugin's settings, without the prefix. */
  readonly settings: Properties
  readonly isInherited?: boolean
}

export function isStub(plugin: AnyPlugin): boolean {
  return plugin.config === NO_SETTINGS
}

export function guessConnectorKind(properties: Properties): 'source' | 'sink' {
  const named = /Sink|Source/.exec(simpleName(properties['connector.class'] ?? ''))?.[0]
  if (named !== undefined) return named === 'Sink' ? 'sink' : 'source'
  return 'topics' in properties || 'topics.regex' in properties ? 'sink' : 'source'
}

/** Adds the stubs for the classes in the jars that Kafkette lacks, or must not run. */
export function addJarPlugins(
  plugins: Plugins,
  stubs: readonly AnyPlugin[],
  overruled: ReadonlySet<string>,
): Plugins {
  if (stubs.length === 0) return plugins
  const kept = listAll(plugins).filter(({ className }) => !overruled.has(className))
  // A converter may also be listed as a header converter, and its first entry must win.
  return new Plugins([...kept, ...stubs].toReversed())
}

/** Reports each class that is not installed, and returns the plugins with stubs for them. */
export function addStubs(
  plugins: Plugins,
  settings: readonly ClassSetting[],
  findings: ConnectorFindings,
): Plugins {
  const missing = settings.filter(
    ({ className }) => className !== '' && classNamed(plugins, className) === null,
  )
  for (const each of missing) reportMissing(each, plugins, findings)
  if (missing.length === 0) return plugins
  // An installed plugin wins if a stub has the same simple name.
  return new Plugins([...missing.map(createStub), ...listAll(plugins).toReversed()])
}

/** Lists a class once for each kind of plugin that it is. */
function listAll(plugins: Plugins): readonly AnyPlugin[] {
  return ALL_KINDS.flatMap((kind) => plugins.ofKinds([kind]))
}

function reportMissing(setting: ClassSetting, plugins: Plugins, findings: ConnectorFindings): void {
  const { name, className, isInherited = false } = setting
  if (hasPlaceholder(className) && !isInherited) return
  if (findings.has((each) => each.kind === 'invalid' && each.setting === name)) return

  const subject = `${isInherited ? "the worker's " : ''}${name}`
  const suggestion = intendedClass(setting, plugins)
  if (suggestion !== undefined) {
    const message = `${subject}: the class ${className} does not exist (did you mean "${suggestion}"?)`
    findings.add('invalid', name, message, { suggestion })
  } else if (!CLASS_NAME.test(className) && !hasPlaceholder(className)) {
    findings.add('invalid', name, `${subject} is not a valid class name`)
  } else if (COMPLETE_PACKAGES.test(className)) {
    findings.add('invalid', name, `${subject}: Apache Kafka has no class ${className}`)
  } else {
    const message = `${subject}: Kafkette does not have ${className}, so its settings and its effect on records were not checked. Pass its jars with --java-plugin-path`
    findings.add('unchecked', name, message)
  }
}

/** Only a very similar name counts, because other vendors' classes often have similar names. */
function intendedClass({ className, kind }: ClassSetting, plugins: Plugins): string | undefined {
  const isConnector = kind === 'source' || kind === 'sink'
  const all = plugins.ofKinds(isConnector ? ['source', 'sink'] : [kind])
  const names = all.map((plugin) => plugin.className)
  const candidates = className.includes('.')
    ? names
    : names.map(simpleName).flatMap((name) => [name, name.replace(/Conve?\w+r$|Connector$/, '')])
  const isApache = className.startsWith('org.apache.kafka.')
  const edits = (name: string): number => distance(name.toLowerCase(), className.toLowerCase())
  const similar = candidates.filter((name) => Math.abs(name.length - className.length) <= 2)
  const [nearest] = similar.toSorted((a, b) => edits(a) - edits(b))
  if (nearest !== undefined && edits(nearest) <= (className.length < 12 ? 1 : 2)) return nearest
  return candidates.find(
    (name) =>
      name === `${className}$Value` || (isApache && simpleName(name) === simpleName(className)),
  )
}

export function createStub({ className, kind }: Omit<JarClass, 'classPath'>): AnyPlugin {
  const base = { className, version: 'unknown', config: NO_SETTINGS, knowsSetting: () => true }
  const fail = (): never => {
    throw new ConnectError(`Kafkette does not have ${className}`)
  }
  switch (kind) {
    case 'source':
    case 'sink':
      return { ...base, kind, create: () => PERMISSIVE_CONNECTOR, createTask: fail }
    case 'converter': {
      const headers = { fromConnectHeader: fail, toConnectHeader: fail }
      return {
        ...base,
        kind,
        create: () => ({ fromConnectData: fail, toConnectData: fail, ...headers }),
      }
    }
    case 'header-converter':
      return { ...base, kind, create: () => ({ fromConnectHeader: fail, toConnectHeader: fail }) }
    case 'transform':
      return { ...base, kind, create: () => ({ apply: fail }) }
    case 'predicate':
      return { ...base, kind, create: () => ({ test: fail }) }
  }
}

const PERMISSIVE_CONNECTOR = {
  taskConfigs: () => [],
  exactlyOnceSupport: () => 'supported' as const,
  canDefineTransactionBoundaries: () => true,
}
