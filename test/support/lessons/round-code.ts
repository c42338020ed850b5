import { listSettings, type Settings } from '../../../teaching/lessons/api/settings.ts'
import { isPortable, LESSONS } from '../../../teaching/lessons/catalogue.ts'
import type { CodeSamples } from '../../../teaching/lessons/code/program.ts'
import { builtInCode } from '../../../teaching/lessons/code/rounds.ts'
import { RECORDINGS } from '../../../teaching/playground/lessons/recordings.ts'

export interface CodeVariant {
  readonly lesson: string
  /** The one setting that differs from the defaults, such as `shop.acks=1`, or ''. */
  readonly change: string
  /** The value of every setting, by its ID. */
  readonly values: Readonly<Record<string, string>>
  readonly rounds: readonly CodeSamples[]
}

/** Each built-in lesson's code with the default settings, and then with each other choice. */
export const CODE_VARIANTS = [...LESSONS.filter(isPortable), ...RECORDINGS].flatMap(
  ({ name, settings = {} }) => [
    variantOf(name, settings),
    ...listSettings(settings).flatMap(({ id, choices }) =>
      choices.slice(1).map((choice) => variantOf(name, settings, [id, choice])),
    ),
  ],
)

function variantOf(lesson: string, offered: Settings, change?: [string, string]): CodeVariant {
  const settings = listSettings(offered, change && Object.fromEntries([change]))
  const values = Object.fromEntries(settings.map(({ id, value }) => [id, value]))
  const rounds: CodeSamples[] = []

  for (;;) {
    const code = builtInCode(lesson, settings, rounds.length)
    if (code === undefined) return { lesson, change: change?.join('=') ?? '', values, rounds }
    rounds.push(code)
  }
}
