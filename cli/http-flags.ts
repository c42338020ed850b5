// The options that the commands with an HTTP server share.
import { InvalidArgumentError, Option } from 'commander'
import { isHostName } from '../src/base/http-options.ts'
import { integer } from './option-values.ts'

export const parsePort: (text: string) => number = integer(0, 65_535)

/** Also rejects an empty name, as from an unset shell variable, which would bind every interface. */
export function parseHost(text: string): string {
  if (isHostName(text)) return text
  throw new InvalidArgumentError('Expected a host name or IP address, without a scheme or port.')
}

export function allowedHostOption(): Option {
  return new Option(
    '--allowed-host <name>',
    'another name to accept in the Host header of HTTP requests; may be repeated',
  ).argParser((name, earlier?: readonly string[]) => [...(earlier ?? []), parseHost(name)])
}
