// The form of socat with which the Testcontainers libraries publish the ports of Compose services.
import { UnsupportedCall } from '../model/program.ts'
import type { CommandCall, Output } from '../shell/command.ts'
import type { Container } from './container.ts'

const FORWARD =
  /^tcp4?-l(?:isten)?:(\d+)(?:,reuseaddr)?,fork(?:,reuseaddr)? tcp4?(?:-connect)?:([\w.-]+):(\d+)$/i

/** Blocks, as socat does. Throws `UnsupportedCall` for any other form. */
export function socat({ forwards }: Container, { args, shell }: CommandCall): Output {
  const [, ownPort, host, port] = FORWARD.exec(args.join(' ')) ?? []
  if (host === undefined)
    throw new UnsupportedCall('socat runs only as "socat TCP-LISTEN:PORT,fork TCP:CONTAINER:PORT"')

  forwards.set(Number(ownPort), { host, port: Number(port) })
  return shell.idle({ isCertain: true })
}
