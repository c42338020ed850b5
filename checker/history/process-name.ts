/** The actor of a process: a process is an actor in one of its lives, `name`, `name/2`, `name/3`. */
export function actorOf(process: string): string {
  const slash = process.indexOf('/')
  return slash === -1 ? process : process.slice(0, slash)
}
