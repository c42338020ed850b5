import { didYouMean } from '../../src/base/nearest-name.ts'
import { daemonMessage, isDaemonFlag } from '../daemon-flag.ts'

export function unknownOptionMessage(command: string, option: string): string {
  if (isDaemonFlag(option)) return daemonMessage(`${command} worker.properties`)
  const hint = didYouMean(option.split('=')[0], ['--log-level', '--log-format', '--help'])
  return `unknown option "${option}"${hint}`
}
