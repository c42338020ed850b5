// Finds the flags for an application that took its input, but wrote nothing where it was expected.
import { splitAddress } from '../external/dependency-address.ts'
import { eventsOf, type History } from '../history/history.ts'
import { findTopicRoles } from '../history/topic-use.ts'
import { isDeadLetterName, quote } from '../record-id.ts'
import { inputOf } from '../scenario-fields.ts'
import type { Scenario } from '../scenario.ts'
import type { OutputTarget } from '../verdict/target.ts'
import {
  ALIAS,
  HTTP_WRITE,
  isLocalHost,
  REGISTRY_CLIENT,
  type Surroundings,
} from './address-changes.ts'
import { GIVE_RECORDS, type CommandChange, type Flag } from './command-change.ts'

const INSERT = /^(?:INSERT|REPLACE)\b[\w ]*? INTO\s+([^\s(]+)\s*\(([^)]*)/i
const SQL_URL = /^(?:postgres|postgresql|mysql|mariadb):\/\//
const SQL_PORTS = new Set([5432, 3306])

/** `empty` are the targets without an output. */
export function findOutputChanges(
  surroundings: Surroundings,
  history: History,
  empty: readonly OutputTarget[],
): readonly CommandChange[] {
  const { scenario } = surroundings
  const { written, readBack } = findTopicRoles(history)
  const isDeadLetter = (topic: string): boolean =>
    isDeadLetterName(topic) || empty.some((target) => target.isDeadLetter(topic))
  const deadLetters = [...written].filter(isDeadLetter)
  const topics = [...written].filter((topic) => !isDeadLetter(topic) && !readBack.has(topic))
  const hasSink = empty.some(({ isSink }) => isSink)

  if (topics.length > 0 && !hasSink) {
    const reason = `The application writes to ${topics.map(quote).join(', ')}.`
    return [{ reason, remove: [['--output']], add: topics.map((topic) => ['--output', topic]) }]
  }

  const ids = history.contents.inputs.map((input) => empty[0]?.inputId(input) ?? '')
  const write = eventsOf(history, 'effect').find(
    ({ data }) =>
      (INSERT.test(data) || HTTP_WRITE.test(data)) && ids.some((id) => data.includes(id)),
  )
  const sink = findSink(surroundings, write?.data ?? '', ids, hasSink)
  const hasCrashed = eventsOf(history, 'process').some(({ crash }) => crash !== undefined)
  const hasRejected = hasCrashed || deadLetters.length > 0

  const input = inputOf(scenario)
  const changes = sink === null ? [] : [sink]
  if (sink !== null && !hasRejected) return changes
  if (input === null) return [...changes, GIVE_BODY]

  if (
    input.valueSchema === undefined &&
    REGISTRY_CLIENT.test(`${surroundings.source} ${surroundings.output}`)
  )
    changes.push(GIVE_SCHEMA)
  if (input.records === undefined) changes.push(GIVE_RECORDS)
  else if (changes.length === 0) changes.push(hasRejected || hasSink ? FIX_RECORDS : GIVE_SINK)

  const undeclared = deadLetters.filter((topic) => !empty.some((each) => each.isDeadLetter(topic)))
  return [...changes, { add: undeclared.map((topic) => ['--dead-letter', topic]) }]
}

/** An application that copies other fields than `id` finds none of them in a generated input. */
export function findIdChange(scenario: Scenario): CommandChange {
  const input = inputOf(scenario)
  if (input !== null && input.records === undefined) return GIVE_RECORDS
  if (input === null) return GIVE_BODY

  return {
    reason: 'Replace PATH with the field that an input and its outputs share.',
    add: [['--match', 'json:PATH']],
  }
}

export const GIVE_BODY: CommandChange = {
  reason:
    'Replace BODY with a request body that the service accepts, with {id} in place of its ID, or {id:12} as the last group of a UUID.',
  add: [['--workload-body', 'BODY']],
}

const GIVE_SCHEMA: CommandChange = {
  reason: 'If the input has a schema, replace SCHEMA with its .avsc, .proto or .json file.',
  add: [['--value-schema', 'SCHEMA']],
}

const FIX_RECORDS: CommandChange = {
  reason:
    'The application may reject these records. Save one that it accepts as JSON in FILE; --verbose shows all of its output.',
  add: [['--records', 'FILE'], ['--verbose']],
}

const GIVE_SINK: CommandChange = {
  reason:
    'If the application writes outside Kafka, replace COMMAND with one that prints the stored IDs.',
  remove: [['--output']],
  add: [['--sink', 'COMMAND']],
}

/** `write` is a simulated statement or call with an input's ID. In real time, there are only connections. */
function findSink(
  { scenario, variables, peerPorts, source }: Surroundings,
  write: string,
  ids: readonly string[],
  hasSink: boolean,
): CommandChange | null {
  const remove: Flag[] = [['--output'], ['--sink'], ['--sink-sql'], ['--database'], ['--sink-http']]
  const dependencies = Object.entries(scenario.dependencies ?? {})

  const [call] = HTTP_WRITE.exec(write) ?? []
  const [name, url = ''] = dependencies.find(([, address]) => address.startsWith('http:')) ?? []
  const add = name === undefined ? null : redirectToSink(name, url)
  if (call !== undefined && add !== null) {
    return {
      reason: `The application sends requests such as ${call}, which --sink-http records in place of ${name}.`,
      remove: [...remove, ['--proxy', name]],
      add,
    }
  }

  const [, table] = INSERT.exec(write) ?? []
  const usesSql = !hasSink && peerPorts.some((port) => SQL_PORTS.has(port))
  if (table === undefined && !usesSql) return null

  const [, file] = /['"]([\w./-]+\.(?:db|sqlite3?))['"]/.exec(source ?? '') ?? []
  const [variable = 'URL'] =
    [...dependencies, ...Object.entries(variables)].find(([, value = '']) => SQL_URL.test(value)) ??
    []
  const query = `SELECT ${findIdColumn(write, ids) ?? 'ID_COLUMN'} FROM ${table ?? 'TABLE'}`
  return {
    reason: `The application ${table === undefined ? 'uses a database' : `inserts into ${table}`}. The query must return the ID of each stored input.`,
    remove,
    add: [
      ['--sink-sql', query],
      ['--database', file === undefined ? variable : `sqlite:${file}`],
    ],
  }
}

/** The service does not read the variable of a fixed address, so the sink has to take that port. */
function redirectToSink(name: string, url: string): readonly Flag[] | null {
  const path = url.replace(/^http:\/\/[^/]*/, '')
  if (!ALIAS.test(name)) return [['--sink-http'], ['--env', `${name}={sink}${path}`]]

  const { host, port } = splitAddress(url)
  return isLocalHost(host) ? [['--sink-http', `${port}`]] : null
}

/** The values follow the statement in the order of its columns, unless the statement omits some. */
function findIdColumn(write: string, ids: readonly string[]): string | undefined {
  const id = ids.find((each) => write.includes(each))
  if (id === undefined) return undefined

  const values =
    write
      .slice(0, write.indexOf(id))
      .split(/[()]|\.{3}/)
      .at(-1) ?? ''
  const column = INSERT.exec(write)?.[2]?.split(',')[values.split(',').length - 1]?.trim()
  return /^["`]?\w*(?:id|key)["`]?$/i.test(column ?? '') ? column : undefined
}
