import { useEffect, useState } from 'preact/hooks'
import { messageOf } from '../format.ts'
import { request, type ServerCall, type Polled } from './requests.ts'

const TYPING_PAUSE_MS = 300

export interface Preview<Value> extends Polled<Value> {
  /** False while `value` and `error` still belong to an earlier input. */
  readonly isCurrent: boolean
}

/** Sends a request that changes nothing whenever the viewer stops typing. Null sends none. */
export function usePreview<Value>(call: ServerCall | null): Preview<Value> {
  const key = JSON.stringify(call)
  const [result, setResult] = useState<Polled<Value> & { readonly key?: string }>({
    value: null,
    error: null,
  })

  useEffect(() => {
    if (call === null) return undefined

    const abort = new AbortController()
    const send = async (): Promise<void> => {
      try {
        setResult({ key, value: await request(call, abort.signal), error: null })
      } catch (error) {
        if (!abort.signal.aborted) setResult({ key, value: null, error: messageOf(error) })
      }
    }
    const timer = setTimeout(() => void send(), TYPING_PAUSE_MS)

    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [key])

  if (call === null) return { value: null, error: null, isCurrent: true }
  return { value: result.value, error: result.error, isCurrent: result.key === key }
}
