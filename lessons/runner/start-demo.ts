import { lazy } from '../../fixture/internal.ts'
import { startCluster } from '../../fixture/index.ts'
import { LESSONS } from './old-catalogue.ts'
import { lessonRoutes } from './lesson-routes.ts'
import { LessonRunner } from './lesson-runner.ts'

export interface DemoOptions {
  /** The dashboard's port; 0 picks a free one. */
  readonly port: number
  /** The token that the dashboard requires. */
  readonly token?: string
  /** The lesson to start with. */
  readonly lesson?: string
}

export interface Demo {
  readonly dashboardUrl: string
  readonly bootstrapServers: string
  readonly schemaRegistryUrl: string
  stop(): Promise<void>
}

const PROPERTIES = {
  // Each partition of an internal topic adds its elections and ISR changes to the event feed.
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  // Long enough to produce to stalled followers on a busy machine, and short enough to wait for.
  'replica.lag.time.max.ms': 6000,
}

/** Starts three brokers, two Connect workers, a schema registry and a dashboard with the lessons. */
export async function startDemo({ port, token, lesson }: DemoOptions): Promise<Demo> {
  const k = await startCluster({
    brokers: 3,
    connect: { workers: 2 },
    registry: true,
    properties: PROPERTIES,
    leaks: 'ignore',
  })
  let runner: LessonRunner | undefined
  const stop = async (): Promise<void> => {
    runner?.close()
    // A clean shutdown of the workers would wait for brokers that the viewer may have broken.
    await k.connect.kill()
    await k.stop()
  }
  try {
    const { serveClusterDashboard } = await lazy.clusterDashboard()
    const { url } = await serveClusterDashboard(k, {
      http: { port, token },
      title: 'Demo',
      addLessons: (source) => {
        runner = new LessonRunner(k, source, LESSONS)
        return lessonRoutes(runner)
      },
    })
    if (lesson !== undefined) runner?.start(lesson)
    const { bootstrapServers, registry } = k
    return { dashboardUrl: url, bootstrapServers, schemaRegistryUrl: registry.url, stop }
  } catch (error) {
    await stop()
    throw error
  }
}
