import { RegistryError } from './registry-error.ts'

/** The context of subjects that do not name one. */
export const DEFAULT_CONTEXT = '.'
/** A pseudo-subject whose settings apply to all contexts that have none of their own. */
export const ALL_CONTEXTS = ':.__GLOBAL:'

/**
 * Returns a subject's context. `:.west:orders-value` is `orders-value` in the context `.west`, which has its own schema
 * IDs.
 */
export function contextOf(subject: string): string {
  return /^:(\.[^:]*):/.exec(subject)?.[1] ?? DEFAULT_CONTEXT
}

/** Qualifies a referenced subject. Without an explicit context, it is in the context of the referring subject. */
export function inContextOf(subject: string, parent: string): string {
  return inContext(subject, contextOf(parent))
}

/** Returns the subject's fully qualified name. A subject that already names a context is unchanged. */
export function inContext(subject: string, context: string): string {
  return subject.startsWith(':') || context === DEFAULT_CONTEXT ? subject : `:${context}:${subject}`
}

/** Parses a context name from a URL path, where the leading dot is optional and surrounding colons are allowed. */
export function checkContext(given: string): string {
  const [, name = ''] = /^:?(.*?):?$/s.exec(given) ?? []
  const context = name.startsWith('.') ? name : `.${name}`
  if (/[:\p{Cc}]/u.test(context)) {
    throw new RegistryError('invalidSubject', `${JSON.stringify(given)} is not a valid name of a context`)
  }
  return context
}

/**
 * Returns the subject and contexts whose settings apply to a subject, in order of precedence. Null is the default
 * context.
 */
export function settingsOwners(subject: string | null): readonly (string | null)[] {
  const context = subject === null ? DEFAULT_CONTEXT : contextOf(subject)
  return [...new Set([subject, context === DEFAULT_CONTEXT ? null : `:${context}:`, ALL_CONTEXTS])]
}

export function checkSubject(subject: string): string {
  const isReserved = subject === '__GLOBAL' || subject === '__EMPTY'
  if (isReserved || /\p{Cc}/u.test(subject)) {
    const why = isReserved ? 'the name is reserved' : 'it has control characters'
    throw new RegistryError('invalidSubject', `${JSON.stringify(subject)} is not a valid subject: ${why}`)
  }
  return subject
}
