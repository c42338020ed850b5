// Both sides of `--detach`. The process in the background sends one message when it is ready.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { DetachedCluster, type Announcement } from '../../src/real/detached-cluster.ts'
import type { StopRequest } from '../shutdown.ts'
import { DEFAULT_NAME } from './detach-flags.ts'

/** Paths that mean something else in another process. */
const OWN_DESCRIPTOR = /(?:^|=)(\/dev\/stdin|\/(?:dev|proc\/self)\/fd\/\d+)$/

/** Runs this command line again in the background, and prints its output until it is ready. */
export async function detach(name: string, isJson: boolean): Promise<void> {
  const [main = '', command = '', ...args] = process.argv.slice(1)
  const [pipe] = args.flatMap((arg) => OWN_DESCRIPTOR.exec(arg)?.[1] ?? [])
  if (pipe !== undefined) throw new ConfigError(`--detach cannot read ${pipe}; use a regular file`)
  const cluster = new DetachedCluster(name)
  cluster.prepare()
  const log = openSync(cluster.logFile, 'a')
  const child = spawn(
    process.execPath,
    [...process.execArgv, main, command, '--detached-process', ...args],
    { detached: true, windowsHide: true, stdio: ['ignore', log, log, 'ipc'] },
  )
  closeSync(log)
  const exited = once(child, 'exit')
  const isReady = await Promise.race([
    once(child, 'message').then(() => true),
    exited.then(() => false),
  ])
  process.stderr.write(readFileSync(cluster.logFile))
  const announcement = isReady ? cluster.announcement() : null
  if (announcement === null) {
    await exited
    if (child.exitCode) process.exitCode = child.exitCode
    else throw new KafketteError('DETACHED', 'the cluster was stopped before it was ready')
    return
  }
  if (child.connected) child.disconnect()
  child.unref()
  process.stdout.write(
    isJson ? `${JSON.stringify(announcement.ready)}\n` : describe(cluster, announcement),
  )
}

/** Registers the background process under the name. It stops on request, or if `detach` gives up. */
export function claim(name: string, stop: StopRequest): DetachedCluster {
  const cluster = new DetachedCluster(name)
  cluster.claim(() => stop.request('kafkette stop'))
  const onDisconnect = (): void => {
    if (cluster.announcement() === null) stop.request('start was interrupted')
  }
  if (process.connected) process.once('disconnect', onDisconnect).channel?.unref()
  else onDisconnect()
  return cluster
}

export function describe({ name, logFile }: DetachedCluster, { banner }: Announcement): string {
  const flag = name === DEFAULT_NAME ? '' : ` --name ${name}`
  return `${banner}  log in ${logFile}\n\nRun "kafkette stop${flag}" to stop.\n`
}

export function notRunning(name: string): string {
  return `no detached cluster named "${name}" is running for ${process.cwd()} or a directory above it`
}

export function failureOf(cluster: DetachedCluster): KafketteError {
  const tail = cluster.logTail()
  const log = tail === '' ? `${cluster.logFile} is empty` : `${cluster.logFile} ends with:\n${tail}`
  return new KafketteError('DETACHED', `the cluster did not shut down cleanly; ${log}`)
}
