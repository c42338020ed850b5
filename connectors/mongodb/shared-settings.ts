// The settings that MongoDB's source and sink have in common, and their kinds of setting.
import {
  choiceSetting,
  problemFromError,
  type MissingSettings,
  type Properties,
  type SettingOptions,
  type SettingProblem,
  type ValuesOf,
} from '../../connect/api/index.ts'
import { ConfigError, type ConfigProblem } from '../../src/base/errors.ts'
import { isDocument, type BsonDocument, type BsonValue } from '../databases/bson/bson-values.ts'
import { parseBsonDocument, parseBsonValue } from '../databases/bson/json-parser.ts'
import { parseMongoUri } from '../databases/mongodb-uri.ts'

export const JAVA_CONNECTOR = 'mongo-kafka-connect 2.0.1'
export const PACKAGE = 'com.mongodb.kafka.connect'

type Setting<Type, Default> = SettingOptions & { readonly type: Type; readonly default: Default }

export function textSetting(documentation: string, value = ''): Setting<'string', string> {
  return { type: 'string', default: value, documentation }
}

export function flagSetting(documentation: string, value = false): Setting<'boolean', boolean> {
  return { type: 'boolean', default: value, documentation }
}

export function countSetting(documentation: string, value = 0, min = 0): Setting<'int', number> {
  return { type: 'int', default: value, valid: `[${min},...]`, documentation }
}

/** A string that is valid if it is empty or `parse` does not throw. */
export function parsedSetting(
  parse: (text: string) => unknown,
  documentation: string,
  value = '',
): Setting<'string', string> {
  const check = (text: unknown): ConfigProblem | null =>
    text === '' ? null : failureOf(() => parse(String(text)))
  return { ...textSetting(documentation, value), check }
}

/** Like `choiceSetting`, but empty by default. */
export function optionalChoice(
  choices: readonly [string, ...string[]],
  documentation: string,
): Setting<'string', string> {
  const { check } = choiceSetting(choices, documentation)
  return {
    ...textSetting(`${documentation} One of ${choices.join(', ')}.`),
    check: (value) => (value === '' ? null : (check?.(value) ?? null)),
  }
}

/** Returns the error that `action` throws, or null. */
export function failureOf(action: () => unknown): ConfigProblem | null {
  try {
    action()
    return null
  } catch (error) {
    return problemFromError(error)
  }
}

/** Reports the error that `action` throws as a problem with a setting. */
export function problemsOf(name: string, action: () => unknown): SettingProblem[] {
  const problem = failureOf(action)
  if (problem === null) return []
  return [{ name, kind: problem.kind, message: `Invalid ${name}: ${problem.message}` }]
}

/** Returns the part of a class name after `prefix`, if it is one of `names`. Throws `ConfigError`. */
export function implementedClass<Name extends string>(
  className: string,
  prefix: string,
  names: readonly Name[],
): Name {
  const name = names.find((each) => className === `${PACKAGE}.${prefix}.${each}`)
  if (name !== undefined) return name
  throw new ConfigError(
    `The class ${className} is not supported. Use one of these from ${PACKAGE}.${prefix}: ${names.join(', ')}`,
    { kind: 'unsupported' },
  )
}

/** A setting that names a class of MongoDB's connector. The default is the first of `names`. */
export function classSetting(
  prefix: string,
  names: readonly [string, ...string[]],
  documentation: string,
): Setting<'string', string> {
  return {
    ...textSetting(documentation, `${PACKAGE}.${prefix}.${names[0]}`),
    check: (value) => failureOf(() => implementedClass(String(value), prefix, names)),
  }
}

export function parseDocumentSetting(text: string): BsonDocument {
  return text === ''
    ? new Map<string, BsonValue>()
    : withLiteralBackslashes(text, parseBsonDocument)
}

export function parseListSetting(text: string): BsonDocument[] {
  const list = text === '' ? [] : withLiteralBackslashes(text, parseBsonValue)
  if (Array.isArray(list) && list.every(isDocument)) return list
  throw new ConfigError('Expected a JSON array of documents')
}

/** If the text is invalid, MongoDB's connector tries again with every backslash escaped. */
function withLiteralBackslashes<T>(text: string, parse: (text: string) => T): T {
  const escaped = text.replaceAll('\\', '\\\\')
  const needsEscapes =
    failureOf(() => parse(text)) !== null && failureOf(() => parse(escaped)) === null
  return parse(needsEscapes ? escaped : text)
}

/** The driver of MongoDB's connector is older than the one that made this slash optional. */
function checkUri(text: string): void {
  parseMongoUri(text)
  if (/^[^/]+\/\/[^/]*\?/.test(text))
    throw new ConfigError('The connection string needs a slash between the hosts and the options')
}

export function connectionSettings(defaultUri: string) {
  return {
    'connection.uri': {
      type: 'password',
      default: defaultUri,
      importance: 'high',
      documentation: 'The MongoDB connection string.',
      check: (value) => failureOf(() => checkUri(String(value))),
    },
    'server.api.version': optionalChoice(['1'], 'The version of the Stable API.'),
    'server.api.deprecation.errors': flagSetting('Whether the server rejects deprecated commands.'),
    'server.api.strict': flagSetting('Whether the server rejects commands outside the Stable API.'),
    'connection.ssl.truststore': textSetting('The JKS or PKCS12 file with trusted certificates.'),
    'connection.ssl.truststorePassword': {
      type: 'password',
      default: '',
      documentation: 'The password of the trust store.',
    },
    'connection.ssl.keystore': textSetting('The JKS or PKCS12 file with the client certificate.'),
    'connection.ssl.keystorePassword': {
      type: 'password',
      default: '',
      documentation: 'The password of the key store.',
    },
  } as const satisfies Record<string, SettingOptions>
}

export type ConnectionValues = ValuesOf<ReturnType<typeof connectionSettings>>

export const CUSTOM_AUTHENTICATION: MissingSettings = {
  names: 'mongo.custom.auth.mechanism.*',
  reason: 'A credential provider is a Java class. Put the credentials in connection.uri.',
  accepted: ['false'],
}

export const PROVIDER: MissingSettings = {
  names: 'provider',
  reason: "It only adds a label to the client's handshake.",
}

export function connectionWarnings(values: ConnectionValues): string[] {
  const { ignoredOptions, usesTls } = parseMongoUri(values['connection.uri'])
  const stores = ['connection.ssl.truststore', 'connection.ssl.keystore'] as const
  return [
    ...ignoredOptions.map((name) => `The option ${name} in connection.uri has no effect`),
    ...stores
      .filter((name) => values[name] !== '' && !usesTls)
      .map((name) => `${name} has no effect, because connection.uri lacks tls=true`),
  ]
}

/** Reads an `errors.*` setting. The matching `mongo.errors.*` setting overrides it. */
export function errorSetting(properties: Properties, name: string): string {
  return (properties[`mongo.errors.${name}`] ?? properties[`errors.${name}`] ?? '').trim()
}
