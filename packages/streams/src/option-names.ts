import { describeUnknownOptions, nearest } from '@ottla/client/parts'
import { StreamsError } from './errors.ts'

/**
 * Throws if an option looks like a misspelling of a known one. Other unknown properties pass, because programs spread
 * larger objects, such as topics, into options.
 */
export function rejectMisspelt(owner: string, options: object, known: readonly string[]): void {
  for (const name of Object.keys(options)) {
    const meant = known.includes(name) ? undefined : nearest(name, known)
    if (meant !== undefined)
      throw new StreamsError('config', `${name} is not an option of ${owner}; did you mean ${meant}?`)
  }
}

/** Throws if an option is unknown. A topic may be spread into the options for its serdes, so its name passes. */
export function rejectUnknown(owner: string, options: object, known: readonly string[]): void {
  const hasTopic = 'key' in options && 'value' in options
  const problems = describeUnknownOptions(owner, hasTopic ? { ...options, name: undefined } : options, known)
  if (problems !== undefined) throw new StreamsError('config', problems)
}
