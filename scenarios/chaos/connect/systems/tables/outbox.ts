// Fills an outbox table as Debezium's EventRouter expects.
import { findColumn } from '../../../../../connectors/jdbc/index.ts'
import { splitList } from '../../../../../src/base/split-list.ts'
import { type Settings } from '../settings.ts'
import { TEXT, type ColumnTypes } from './fallback-table.ts'
import { isNumeric, type FlowField } from './table-flow.ts'
import type { TableShape } from './table-shape.ts'
import { pairsOf, route } from './transform-trace.ts'
import { jsonOf, type Generator } from './value-generators.ts'

const DEFAULT_AGGREGATE = 'order'

export class Outbox {
  readonly topic: string
  readonly #values: Settings
  readonly #aggregate: string

  /** `values` are the transform's settings. The events go to a topic of a sink if they can. */
  constructor(values: Settings, sinks: readonly Settings[]) {
    const { 'route.topic.regex': regex = '(?<routedByValue>.*)' } = values
    const { 'route.topic.replacement': format = 'outbox.event.${routedByValue}' } = values
    const [prefix = '', suffix = ''] = format.split(/\$\{\w+\}|\$\d/)
    const wanted = sinks
      .flatMap((settings) => splitList(settings['topics']))
      .find((topic) => topic.startsWith(prefix) && topic.endsWith(suffix))

    this.#values = values
    this.#aggregate =
      wanted?.slice(prefix.length, wanted.length - suffix.length) || DEFAULT_AGGREGATE
    this.topic = route(this.#aggregate, regex, format)
  }

  /** The columns of the fallback table. */
  get columns(): ColumnTypes {
    const texts = [
      this.#field('id', 'id'),
      this.#routeColumn,
      this.#field('key', 'aggregateid'),
      this.#field('payload', 'payload'),
      ...this.#placements.map(([column = '']) => column),
    ]
    const numbers = [this.#field('timestamp'), this.#field('schema.version')].filter(Boolean)

    return new Map([
      ...texts.map((name) => [name, TEXT] as const),
      ...numbers.map((name) => [name, 'BIGINT'] as const),
    ])
  }

  /** `row` has the fields of a sink's table, which the payload then has too, and `key` its key. */
  presetsFor(
    shape: TableShape,
    row: readonly FlowField[],
    key?: FlowField,
  ): ReadonlyMap<string, Generator> {
    const payloadColumn = this.#field('payload', 'payload')
    const isBinary = findColumn(shape.columns, payloadColumn)?.kind === 'bytes'
    const payload: Generator = (step) => {
      const members = row.map(
        (field) => `${JSON.stringify(field.name)}:${toJson(field, field.generate(step))}`,
      )
      const json = row.length === 0 ? jsonOf(step) : `{${members.join()}}`
      return isBinary ? Buffer.from(json).toString('hex') : json
    }

    const presets = new Map<string, Generator>([
      [this.#routeColumn, () => this.#aggregate],
      [payloadColumn, payload],
      [this.#field('schema.version'), () => '1'],
    ])
    if (key !== undefined) presets.set(this.#field('key', 'aggregateid'), key.generate)
    if (findColumn(shape.columns, this.#routeColumn)?.members.length !== 0)
      presets.delete(this.#routeColumn)
    for (const [column = '', place] of this.#placements) {
      if (place === 'partition') presets.set(column, () => '0')
    }
    return presets
  }

  get #routeColumn(): string {
    return this.#values['route.by.field'] ?? 'aggregatetype'
  }

  get #placements(): readonly (readonly string[])[] {
    return pairsOf(this.#values['table.fields.additional.placement'])
  }

  #field(name: string, fallback = ''): string {
    return this.#values[`table.field.event.${name}`] ?? fallback
  }
}

function toJson({ type }: FlowField, value: string | null): string {
  if (value !== null && type.kind === 'boolean') return String(value === '1')
  return value !== null && isNumeric(type) ? value : JSON.stringify(value)
}
