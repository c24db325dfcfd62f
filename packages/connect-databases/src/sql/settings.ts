/** Kinds of settings that several connectors have. */

import { ConfigError, type SettingProblems } from '@ottla/connect'
import { JavaFormatError, JavaPattern } from '@ottla/java-compat/regex'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { z } from 'zod'

/** One of some words, in any letter case. */
export function choice<const Word extends string>(words: readonly Word[], fallback: NoInfer<Word>) {
  return z
    .string()
    .overwrite((text) => words.find((word) => word.toLowerCase() === text.toLowerCase()) ?? text)
    .refine((text) => words.includes(text as Word), `it has to be one of ${words.filter(Boolean).join(', ')}`)
    .meta({ enum: [...words] })
    .default(fallback) as unknown as z.ZodType<Word>
}

export function list(fallback: readonly string[] = []) {
  return z.array(z.string()).default([...fallback])
}

/** Regular expressions, each of which has to match a whole name. */
export function patterns() {
  const isValid = (texts: readonly string[]) => texts.every((text) => compiled(text) !== undefined)
  return list().refine(isValid, 'each entry has to be a valid regular expression')
}

export function timeZone() {
  const isKnown = (name: string) => TimeZone.find(name) !== undefined
  return z.string().default('UTC').refine(isKnown, 'it has to be a time zone, such as UTC or Europe/Berlin')
}

/** A pattern for a whole name, in any letter case; `undefined` if it is not valid. */
export function compiled(pattern: string): RegExp | undefined {
  try {
    return new JavaPattern(pattern, { ignoresCase: true }).whole
  } catch (error) {
    if (error instanceof JavaFormatError) return undefined
    throw error
  }
}

/** Whether a name passes a list to include, if it has entries, and a list to exclude. */
export function nameFilter(include: readonly string[], exclude: readonly string[]): (...names: string[]) => boolean {
  const [wanted, unwanted] = [include.map((text) => compiled(text)!), exclude.map((text) => compiled(text)!)]
  const hasMatch = (all: readonly RegExp[], names: readonly string[]) =>
    all.some((pattern) => names.some((name) => pattern.test(name)))
  return (...names) => (wanted.length === 0 || hasMatch(wanted, names)) && !hasMatch(unwanted, names)
}

/** For a task that starts with settings that no worker has validated. */
export function refuseProblems(problems: SettingProblems): void {
  const messages = Object.values(problems).filter(Boolean)
  if (messages.length > 0) throw new ConfigError(messages.join('; '))
}
