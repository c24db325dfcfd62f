import type { ReadName, ResultOf } from '@ottla/console/api'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { Params } from '../address.ts'
import { type Reading, read } from '../server.ts'

/** The pause after a keystroke before a preview is requested. */
const TYPING_MS = 200

/**
 * Fetches the preview of a change while `params` is set. Unlike `useRead`, it never returns the response to earlier
 * parameters, because the user could submit that outdated preview. Increment `round` to fetch it again.
 */
export function usePreview<Name extends ReadName>(
  name: Name,
  params: Params | undefined,
  round = 0,
): Reading<ResultOf<Name>> {
  const key = JSON.stringify([params, round])
  const [loaded, setLoaded] = useState<Reading<ResultOf<Name>> & { key?: string }>({})
  useLayoutEffect(() => {
    setLoaded({})
    if (params === undefined) return
    let isCurrent = true
    const load = () =>
      read(name, params).then(
        (data) => isCurrent && setLoaded({ key, data }),
        (error: Error) => isCurrent && setLoaded({ key, error: error.message }),
      )
    const timer = setTimeout(load, TYPING_MS)
    return () => {
      isCurrent = false
      clearTimeout(timer)
    }
  }, [key])
  return loaded.key === key ? loaded : {}
}
