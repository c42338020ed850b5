// The program and arguments that a container runs, with the entry point of its image.
import { namedBrokerImage } from '../images/identify.ts'
import type { ContainerSpec } from '../model/container-spec.ts'

/** Images whose entry point is a program of the built-in shell, and the first argument that means it. */
const ENTRYPOINTS: readonly (readonly [image: RegExp, program: string, argument: RegExp])[] = [
  [/(^|[/-])curl([:@]|$)/, 'curl', /^-|^https?:/],
  [/(^|\/)(kcat|kafkacat)([:@]|$)/, 'kcat', /^-|^https?:/],
  [/(^|\/)dockerize([:@]|$)/, 'dockerize', /^-|^https?:/],
  [/(^|\/)socat([:@]|$)/, 'socat', /^-|:/],
]
const OTHER_THAN_RPK = /^\S*(sh|\/\S*)(\s|$)|^rpk(\s|$)/

/** Empty if the container runs the default command of its image. */
export function processWordsOf({ image, startup }: ContainerSpec): string[] {
  const command = startup.command ?? []
  const [first] = command
  if (startup.entrypoint !== null) return [...startup.entrypoint.filter(Boolean), ...command]
  if (first === undefined) return []

  // The entry point of Redpanda's image splits its arguments at spaces.
  if (namedBrokerImage(image) === 'redpanda' && !OTHER_THAN_RPK.test(first))
    return ['rpk', ...command.flatMap((word) => word.match(/\S+/g) ?? [])]

  const found = ENTRYPOINTS.find(
    ([name, , argument]) => name.test(image ?? '') && argument.test(first),
  )
  return found === undefined ? [...command] : [found[1], ...command]
}
