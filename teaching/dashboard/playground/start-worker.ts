import { WORKER_SCRIPT_ID } from '../../../fixture/observer/model/page-data.ts'

/** Starts the worker whose script is in the page. It handles `WorkerCall` messages. */
export function startWorker(): Worker {
  const script = JSON.parse(document.getElementById(WORKER_SCRIPT_ID)?.textContent ?? '') as string
  return new Worker(URL.createObjectURL(new Blob([script], { type: 'text/javascript' })))
}
