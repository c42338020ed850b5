/** Kafka's start scripts take `-daemon` to run in the background. */
export function isDaemonFlag(argument: string): boolean {
  return argument === '-daemon' || argument === '--daemon'
}

export function daemonMessage(command: string): string {
  return (
    '-daemon is not supported. To run in the background, use: ' +
    `nohup kafkette ${command} </dev/null >kafkette.log 2>&1 &`
  )
}
