import { idOf, isRecordMatch, parseJson } from '../record-id.ts'
import type { RecordContent } from '../../../failures/history/journal/index.ts'
import type { RecordMatch } from '../scenario.ts'
import type { ApplicationObservation } from './observation.ts'

const MAX_DEPTH = 8
const MAX_PLACES = 200

/** Finds the place that is unique in the input and whose values appear in the most outputs. */
export function findIds(
  inputs: readonly RecordContent[],
  outputs: ReadonlyMap<string, readonly RecordContent[]>,
): Pick<ApplicationObservation, 'match' | 'outputs'> {
  const locate = (ids: ReadonlySet<string | null>): ApplicationObservation['outputs'] =>
    [...outputs].map(([topic, records]) => ({
      topic,
      match:
        placesIn(records[0]).find((place) => records.every((each) => ids.has(idOf(each, place)))) ??
        null,
    }))
  const score = (found: ApplicationObservation['outputs']): number =>
    found.filter(({ match }) => match !== null).length
  const candidates = placesIn(inputs[0]).flatMap((match) => {
    const ids = new Set(inputs.map((record) => idOf(record, match)))
    return ids.has(null) || ids.size < inputs.length ? [] : { match, outputs: locate(ids) }
  })
  const [best] = candidates.sort((a, b) => score(b.outputs) - score(a.outputs))
  return best ?? { match: null, outputs: locate(new Set()) }
}

/** The places that could hold an ID, in order of preference. */
function placesIn(record: RecordContent | undefined): readonly RecordMatch[] {
  if (record === undefined) return []
  const headers = Object.keys(record.headers).map((name) => `header:${name}` as const)
  const fields = pathsIn(parseJson(record.bytes), MAX_DEPTH).filter((path) => path.length > 0)
  const places = fields.slice(0, MAX_PLACES).map((path) => `json:${path.join('.')}` as const)
  return ['key', ...headers, ...places, 'value'].filter(isRecordMatch)
}

function pathsIn(value: unknown, levels: number): readonly (readonly string[])[] {
  if (typeof value !== 'object' || value === null || levels === 0) return [[]]
  return Object.entries(value).flatMap(([name, child]) =>
    pathsIn(child, levels - 1).map((path) => [name, ...path]),
  )
}
