import type { Serde, SerdeContext } from '@ottla/client'
import { isPromise, type MaybePromise } from './maybe-promise.ts'
import { traitsOf } from './serde-calls.ts'

/**
 * Wraps the serde of an input topic for the stores and internal topics that inherit it.
 *
 * A registry serde that registers no schema (it has none, or has `autoRegister: false` or `useLatest`) finds nothing
 * under the subject of an internal topic. It then falls back to the subject of the input topic.
 */
export function sourceSerde<T>(serde: Serde<T>, sourceTopic: string): Serde<T> {
  if (serde.prepare === undefined) return serde
  const withoutSubject = { key: new Set<string>(), value: new Set<string>() }
  const call = <R>(context: SerdeContext, act: (context: SerdeContext) => MaybePromise<R>): MaybePromise<R> => {
    const { topic, part, isInternal } = context
    if (withoutSubject[part].has(topic)) return act({ ...context, topic: sourceTopic, isInternal: true })
    const result = act(context)
    if (!isInternal || !isPromise(result)) return result
    return result.catch(async (error: unknown) => {
      if (!isMissingSubject(error)) throw error
      const fromSource = await act({ ...context, topic: sourceTopic, isInternal: true })
      withoutSubject[part].add(topic)
      return fromSource
    })
  }
  return {
    ...('inner' in serde && { inner: serde.inner }),
    ...traitsOf(serde),
    serialize: (value, context, headers) => call(context, (used) => serde.serialize(value, used, headers)),
    deserialize: (bytes, context, headers) => call(context, (used) => serde.deserialize(bytes, used, headers)),
    prepare: (context) => call({ ...context, isInternal: true }, (used) => serde.prepare!(used)),
  }
}

const SUBJECT_NOT_FOUND = 40401
const SCHEMA_NOT_FOUND = 40403

export function isMissingSubject(error: unknown): boolean {
  const { code } = Object(error) as { readonly code?: unknown }
  return code === SUBJECT_NOT_FOUND || code === SCHEMA_NOT_FOUND
}
