import type { SerdeContext } from './serde.ts'

/** The options with which an application asks its serdes to reject a value that they would change. */
export interface Strictness {
  readonly strictJson?: boolean | undefined
  readonly strictSchemas?: boolean | undefined
}

/** Returns the context for the keys or values of a topic. It has only the options that are on. */
export function contextOf(topic: string, part: SerdeContext['part'], strictness: Strictness = {}): SerdeContext {
  const context: { -readonly [Name in keyof SerdeContext]: SerdeContext[Name] } = { topic, part }
  if (strictness.strictJson) context.strictJson = true
  if (strictness.strictSchemas) context.strictSchemas = true
  return context
}
