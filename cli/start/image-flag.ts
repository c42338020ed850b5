import { RELEASE_SETTING } from '../../fixture/internal.ts'
import { settingsFromVariables } from '../../containers/images/variables.ts'
import type { StartClusterOptions } from '../../fixture/index.ts'
import { printWarning } from '../print-problem.ts'

/** Applies `--image`, unless the options or a variable select a release, and prints the result. */
export async function withImageRelease(
  options: StartClusterOptions,
  image: string | undefined,
): Promise<StartClusterOptions> {
  if (image === undefined) return options

  const variable = settingsFromVariables(process.env).find(({ name }) => name === RELEASE_SETTING)
  const selected = options.protocol ?? options.properties?.[RELEASE_SETTING] ?? variable?.value
  if (selected !== undefined) {
    process.stderr.write(`the release ${JSON.stringify(selected)} overrides the tag of ${image}\n`)
    return { ...options, protocol: typeof selected === 'object' ? selected : String(selected) }
  }

  const { describeRelease, releaseOfImage } =
    await import('../../containers/images/image-release.ts')
  const release = releaseOfImage(image)
  const { level, text } = describeRelease(release)
  if (level === 'warning') printWarning(text)
  else process.stderr.write(`${text}\n`)

  return { ...options, protocol: release.name }
}
