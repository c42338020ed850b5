import { jarsDirectory } from '../../chaos/apache-kafka/jars.ts'
import { findJava, MissingRequirementError } from '../../chaos/apache-kafka/requirements.ts'

export interface KafkaJars {
  readonly java: string
  /** Directory of the jars. */
  readonly jars: string
}

/** Null, with a line that says what is missing and how to get it. */
export async function findKafka(): Promise<KafkaJars | null> {
  try {
    const java = findJava(process.env)
    const jars = await jarsDirectory(process.env, (path) => {
      console.warn(`Maven fetches the jars of Apache Kafka into ${path}, once`)
    })
    return { java, jars }
  } catch (error) {
    if (!(error instanceof MissingRequirementError)) throw error
    console.warn(`skipped: ${error.message}`)
    return null
  }
}
