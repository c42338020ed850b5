import type { Setting } from '../../../../dashboard/app/index.ts'

/** The labels of the settings that Kafka does not have, because they are the application's. */
const LABELS: Readonly<Record<string, string>> = {
  keys: 'Different keys',
  rate: 'Records per second',
  commit: 'Commit',
  processing: 'Processing (ms)',
}

const NOTES: Readonly<Record<string, string>> = {
  'commit=auto': 'enable.auto.commit=true: a poll commits every 5 s.',
  'commit=before': 'enable.auto.commit=false: it commits before processing.',
  'commit=after': 'enable.auto.commit=false: it commits after processing.',
  'commit=none': 'enable.auto.commit=false: it never commits.',
}

export const PROTOCOL_NAMES = {
  classic: 'group.protocol=classic',
  consumer: 'group.protocol=consumer',
  share: 'share group',
} as const

/** Omits the settings without a value. A scenario's value may be none of the usual choices. */
export function listSettings(
  choices: Readonly<Record<string, readonly string[]>>,
  values: Readonly<Record<string, string | undefined>>,
): readonly Setting[] {
  return Object.entries(choices).flatMap(([name, usual]) => {
    const value = values[name]
    if (value === undefined) return []

    const note = NOTES[`${name}=${value}`]
    return { name, label: LABELS[name], value, choices: [...new Set([...usual, value])], note }
  })
}
