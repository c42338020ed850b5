import type { ContainerProgram } from '../../containers/programs/index.ts'

/** Only a container that runs a script pays for loading them. */
export async function loadPrograms(): Promise<Readonly<Record<string, ContainerProgram>>> {
  return (await import('./index.ts')).PROGRAMS
}
