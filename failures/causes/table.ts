// The table of causes, with one section for each kind of subject. Within a section, an earlier row
// is preferred. A reader imports only its own section, so that no bundle contains the others.
import { ABORTED_RECORD, DUPLICATED_RECORD } from './extra-record.ts'
import { FAILED_TEST } from './failed-test/choose-cause.ts'
import { FAILING_REQUESTS } from './failing-requests.ts'
import { LAGGING_CONSUMER } from './lagging-consumer.ts'
import { LIBRARY_DEFECTS } from './library-defects.ts'
import { LOST_RECORD } from './lost-record.ts'
import { REORDERED_RECORD } from './reordered-record.ts'
import { SLOW_SERVICE } from './slow-service.ts'
import { STALLED_APPLICATION } from './stalled-application.ts'
import { STALLED_PARTITION } from './stalled-partition.ts'
import { WRONG_AGGREGATE, WRONG_OUTPUT } from './wrong-value.ts'

export const CAUSES = {
  failedTest: FAILED_TEST,
  laggingConsumer: LAGGING_CONSUMER,
  stalledPartition: STALLED_PARTITION,
  failingRequests: FAILING_REQUESTS,
  stalledApplication: STALLED_APPLICATION,
  lostRecord: LOST_RECORD,
  duplicatedRecord: DUPLICATED_RECORD,
  abortedRecord: ABORTED_RECORD,
  reorderedRecord: REORDERED_RECORD,
  wrongOutput: WRONG_OUTPUT,
  wrongAggregate: WRONG_AGGREGATE,
  slowService: SLOW_SERVICE,
  libraryDefect: LIBRARY_DEFECTS,
} as const
