import type { Logger } from '@ottla/platform'
import { ClientError } from '../errors.ts'
import { nearest } from './parse-settings.ts'

/** Maps KafkaJS and Java option names to ours, for suggestions. */
const synonyms: Readonly<Record<string, string>> = {
  eachMessage: 'eachRecord',
  partitionsConsumedConcurrently: 'concurrency',
  retries: 'attempts',
  timeout: 'timeoutMs',
  topic: 'name',
  numPartitions: 'partitions',
  partitionCount: 'partitions',
  replicaAssignment: 'assignment',
  configEntries: 'configs',
}

/** Throws a `ClientError` that lists the options that `owner` does not support. */
export function rejectUnknownOptions(owner: string, options: object, known: readonly string[]): void {
  const problems = describeUnknownOptions(owner, options, known)
  if (problems !== undefined) throw new ClientError('invalid-argument', problems)
}

/**
 * Logs a warning about unknown options, for calls that are often passed a larger object that contains their options.
 */
export function warnOfUnknownOptions(
  logger: Logger | undefined,
  owner: string,
  options: object,
  known: readonly string[],
): void {
  const problem = logger === undefined ? undefined : describeUnknownOptions(owner, options, known)
  if (problem !== undefined) logger?.warn({ problem }, 'ignoring an unknown option')
}

/** Logs a misspelt `timeoutMs`. Other arguments are ignored, because `close` is often an event listener. */
export function warnOfCloseOptions(logger: Logger | undefined, options: object | undefined): void {
  const problem = describeMisspeltOptions('close', options ?? {}, ['timeoutMs'])
  if (problem !== undefined) logger?.warn({ problem }, 'ignoring an unknown option')
}

/** Returns one line for each option that `owner` does not have, or undefined if there is none. */
export function describeUnknownOptions(owner: string, options: object, known: readonly string[]): string | undefined {
  let problems: string | undefined
  for (const name in options) {
    if (known.includes(name) || (options as Record<string, unknown>)[name] === undefined) continue
    const near = suggest(name, known)
    const hint = near === undefined ? `; it has ${known.join(', ')}` : `; did you mean ${near}?`
    problems = `${problems === undefined ? '' : `${problems}\n`}${name} is not an option of ${owner}${hint}`
  }
  return problems
}

/**
 * Like `describeUnknownOptions`, for calls that accept a larger object. It reports only the names that resemble an
 * option that is not set.
 */
export function describeMisspeltOptions(owner: string, options: object, known: readonly string[]): string | undefined {
  const isMisspelt = (name: string) => {
    const near = known.includes(name) ? undefined : suggest(name, known)
    return near !== undefined && (options as Record<string, unknown>)[near] === undefined
  }
  const misspelt = Object.entries(options).filter(([name]) => isMisspelt(name))
  return describeUnknownOptions(owner, Object.fromEntries(misspelt), known)
}

function suggest(name: string, known: readonly string[]): string | undefined {
  return known.includes(synonyms[name]!) ? synonyms[name] : nearest(name, known)
}
