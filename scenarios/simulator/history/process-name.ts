/** A process is one incarnation of an actor: `name`, `name/2`, `name/3`. */
export function actorOf(process: string): string {
  const slash = process.indexOf('/')
  return slash === -1 ? process : process.slice(0, slash)
}
