import { describeUnknownOptions, nearest } from '@ottla/client/parts'
import { StreamsError } from './errors.ts'

/** The fields of a topic, and the options that a step of the DSL passes on to its store's builder with all its others. */
// biome-ignore format: The list is easier to read with several names on a line.
const PASSED_ON = [
  'name', 'key', 'value', 'store', 'reset', 'timestamps', 'tombstones', 'partitioner', 'otherPartitioner', 'maxEntries',
  'history', 'retention', 'sendsAllDeletes', 'onOlderRecord', 'mergeSlices',
]
const WARNINGS_MAX = 100
const warned = new Set<string>()

/**
 * Throws if an option looks like a misspelling of a known one. Other unknown properties only cause a warning, because
 * released programs spread larger objects into options.
 */
export function rejectMisspelt(owner: string, options: object, known: readonly string[]): void {
  // As a listener for a signal, `close` gets the signal's name.
  if (typeof options === 'string') return
  for (const name of Object.keys(options)) {
    if (known.includes(name)) continue
    const meant = nearest(name, known)
    if (meant !== undefined)
      throw new StreamsError('config', `${name} is not an option of ${owner}; did you mean ${meant}?`)
    if (!PASSED_ON.includes(name) && (options as Record<string, unknown>)[name] !== undefined)
      warnOfOption(`${name} is not an option of ${owner}, and is ignored`)
  }
}

/** Warns once in a process. A builder has no logger, and released programs may pass such options. */
export function warnOfOption(problem: string): void {
  if (warned.has(problem) || warned.size >= WARNINGS_MAX) return
  warned.add(problem)
  process.emitWarning(problem, { code: 'OTTLA_UNKNOWN_OPTION' })
}

/** Throws if an option is unknown. A topic may be spread into the options for its serdes, so its name passes. */
export function rejectUnknown(owner: string, options: object, known: readonly string[]): void {
  const hasTopic = 'key' in options && 'value' in options
  const problems = describeUnknownOptions(owner, hasTopic ? { ...options, name: undefined } : options, known)
  if (problems !== undefined) throw new StreamsError('config', problems)
}
