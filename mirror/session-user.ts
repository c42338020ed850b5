import type { ConnectorContext, Properties } from '../connect/api/plugin-types.ts'
import { Session } from './session.ts'
import type { CommonValues } from './settings.ts'

/** The base of the connectors and tasks, whose session ends when they are stopped or killed. */
export class SessionUser {
  #session: Session | null = null

  async stop(): Promise<void> {
    await this.#session?.close()
  }

  onWorkerKill(): void {
    void this.#session?.close()
  }

  protected openSession(
    properties: Properties,
    values: CommonValues,
    context: Pick<ConnectorContext, 'ports' | 'warn'>,
  ): Session {
    return (this.#session = new Session(properties, values, context))
  }
}
