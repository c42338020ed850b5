import { ApacheKafka } from '../../fixture/launch/apache-kafka/apache-kafka.ts'
import { MissingRequirementError } from '../../fixture/launch/apache-kafka/requirements.ts'

/** Prints a warning and returns null if Java or Maven is not installed. */
export async function findKafka(): Promise<ApacheKafka | null> {
  try {
    return await ApacheKafka.find()
  } catch (error) {
    if (!(error instanceof MissingRequirementError)) throw error
    console.warn(`Skipped: ${error.message}`)
    return null
  }
}
