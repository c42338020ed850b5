import type { ConfigState } from '../../store/config-store.ts'
import type { Work } from './work.ts'

/** All configured connectors and tasks, sorted by connector name and task number. */
export function configuredWork({ connectors }: ConfigState): Work {
  const names = [...connectors.keys()].toSorted()
  return {
    connectors: names,
    tasks: names.flatMap((connector) =>
      (connectors.get(connector)?.taskConfigs ?? []).map((_, task) => ({ connector, task })),
    ),
  }
}
