import { startCluster, type Cluster } from '../../../fixture/index.ts'
import type { HttpOptions } from '../../../src/base/http-options.ts'
import { LESSON_PROPERTIES } from '../api/host.ts'
import type { Lesson } from '../api/lesson.ts'
import { NODE_LESSONS } from '../node/node-lessons.ts'
import { listLessons } from './lesson-list.ts'
import { lessonRoutes } from './lesson-routes.ts'
import { LiveLessons } from './live-lessons.ts'

export interface DemoOptions {
  /** The dashboard's address and token. */
  readonly http: HttpOptions
  /** The page that gives each visitor a private cluster. */
  readonly playgroundHtml: string
  readonly lesson?: string
  /** A teacher's lessons, which are listed first. */
  readonly lessons?: readonly Lesson[]
}

export interface Demo {
  readonly dashboardUrl: string
  readonly bootstrapServers: string
  readonly schemaRegistryUrl: string
  /** Fails the current lesson with an unhandled error. Rethrows it if no lesson has started. */
  failLesson(error: unknown): void
  stop(): Promise<void>
}

/** Starts three brokers, two Connect workers and a schema registry, configured for the lessons. */
export function startLessonCluster(): Promise<Cluster> {
  return startCluster({
    brokers: 3,
    connect: { workers: 2 },
    registry: true,
    properties: LESSON_PROPERTIES,
    leaks: 'ignore',
  })
}

/** Starts the lessons' cluster and a dashboard with the lessons. */
export async function startDemo(options: DemoOptions): Promise<Demo> {
  const { http, playgroundHtml, lesson, lessons } = options
  const all = listLessons(NODE_LESSONS, lessons)
  const k = await startLessonCluster()
  let live: LiveLessons | undefined
  const stop = async (): Promise<void> => {
    live?.close()
    // A clean shutdown of the workers would wait for brokers that the viewer may have broken.
    await k.connect.kill()
    await k.stop()
  }
  try {
    const { serveClusterDashboard } =
      await import('../../../fixture/dashboard/cluster-dashboard.ts')
    const { url } = await serveClusterDashboard(k, {
      http,
      playgroundHtml,
      title: 'Demo',
      addLessons: (source) => {
        live = new LiveLessons(k, source, all)
        return { routes: lessonRoutes(live), amend: live.amend.bind(live) }
      },
    })
    if (lesson === undefined) await live?.startWelcome()
    else live?.runner.start(lesson)
    const { bootstrapServers, registry } = k
    const failLesson = (error: unknown): void => {
      if (live?.runner.progress === null) throw error
      live?.runner.fail(error)
    }
    return {
      dashboardUrl: url,
      bootstrapServers,
      schemaRegistryUrl: registry.url,
      failLesson,
      stop,
    }
  } catch (error) {
    await stop()
    throw error
  }
}
