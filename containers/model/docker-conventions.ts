// The exit codes and labels that Docker's clients know.

/** A failure of the engine, as opposed to one of the command. */
export const CANNOT_RUN = 125
export const KILLED = 137
export const TERMINATED = 143

export const PROJECT_LABEL = 'com.docker.compose.project'
export const SERVICE_LABEL = 'com.docker.compose.service'
