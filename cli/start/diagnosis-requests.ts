// KafkaContainer's channel to its `compose` process: one line of JSON per request and per response.
// The control API would add the start of an HTTP server to every container.
import { messageOf } from '../../src/base/errors.ts'
import type { ContainerRequest } from '../../containers/testcontainers/started-container.ts'
import type { DiagnoseOptions, Diagnosis } from '../../fixture/index.ts'

export interface Diagnosable {
  /** Explains a failed command or test. Also works after `stop`. */
  readonly diagnose?: (options: DiagnoseOptions) => Promise<Diagnosis>
  /** Safe to call twice. */
  readonly stop: () => Promise<void>
}

export function serveDiagnosisRequests(service: Diagnosable): void {
  const respond = async (request: ContainerRequest): Promise<void> => {
    // The container deletes this directory, which Windows rejects while it is in use.
    if (request.kind === 'stop') process.chdir('..')

    const call = request.kind === 'stop' ? service.stop() : service.diagnose?.(request.options)
    const response = await Promise.resolve(call).then(
      (result) => ({ result }),
      (error: unknown) => ({ error: messageOf(error) }),
    )
    process.stdout.write(`${JSON.stringify({ id: request.id, ...response })}\n`)
  }

  process
    .getBuiltinModule('node:readline')
    .createInterface({ input: process.stdin })
    .on('line', (line) => void respond(JSON.parse(line) as ContainerRequest))
}
