import type { RecordToProduce } from '../../fixture/index.ts'
import { isGenerated, SetupError, toTemplate } from '../../scenarios/chaos/internal.ts'
import type { ChaosFlags } from './chaos-flags.ts'

/** In real time, a list is divided among the faults and the markers. */
const MIN_LIST = { simulated: 2, realTime: 10 }

interface Samples {
  readonly records: readonly RecordToProduce[]
  readonly place: ChaosFlags['match']
  readonly notice: string
}

/**
 * Makes templates of records that cannot be used as a list, because they are too few or have no keys.
 * Returns null for any other file. Throws `ConfigError` if a record has no ID.
 */
export function varySamples(
  { input: topic = '', match, expect, simulate, records: path }: ChaosFlags,
  records: readonly RecordToProduce[] | undefined,
  minList = MIN_LIST[simulate === true ? 'simulated' : 'realTime'],
): Samples | null {
  if (records === undefined || isGenerated({ topic, records }) || expect === 'final-value')
    return null

  const lacksIds = match === undefined && records.every(({ key }) => key === null)
  if (!lacksIds && records.length >= minList) return null

  const templates = records.flatMap((record) => toTemplate(record, topic, match) ?? [])
  if (templates.length < records.length) {
    if (!lacksIds) return null

    throw new SetupError(
      `a record of ${path} has neither a key nor a field that looks like an ID`,
      {
        reason: 'Replace PATH with a string or an integer field that the outputs keep.',
        add: [['--match', 'json:PATH']],
      },
    )
  }

  const places = [...new Set(templates.flatMap((each) => each.places))]
  return {
    records: templates.map(({ record }) => record),
    place: places[0],
    notice: `Repeating ${path} with a new ID in ${places.join(', ')}. To choose the field, pass --match json:PATH.`,
  }
}
