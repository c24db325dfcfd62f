/** Setting types that the connectors share. */

import { type Original, originalSetting } from '@ottla/connect'
import { messageOf } from '@ottla/platform'
import { z } from 'zod'

export function required(doc: string) {
  return z.string().min(1, 'it must not be empty').describe(doc)
}

export function text(fallback: string, doc: string) {
  return z.string().default(fallback).describe(doc)
}

export function secret(doc: string) {
  return z.string().optional().meta({ description: doc, isSecret: true })
}

export function flag(fallback: boolean, doc: string) {
  return z.boolean().default(fallback).describe(doc)
}

export function list(fallback: readonly string[], doc: string) {
  return z
    .array(z.string())
    .default([...fallback])
    .describe(doc)
}

export function integer(fallback: number, minimum: number, doc: string) {
  return z.int().min(minimum, `it has to be ${minimum} or more`).default(fallback).describe(doc)
}

/** A duration in milliseconds. It is an int32, because Node's timers are limited to 31 bits. */
export function duration(fallback: number, minimum: number, doc: string) {
  return z.int32().min(minimum, `it has to be ${minimum} or more`).default(fallback).describe(doc)
}

/** A setting that accepts one of the given words, ignoring case. The first is the default. */
export function choice<const Word extends string>(words: readonly [Word, ...Word[]], doc: string): z.ZodType<Word> {
  return z
    .string()
    .overwrite((given) => words.find((word) => word.toLowerCase() === given.toLowerCase()) ?? given)
    .refine((given) => words.includes(given as Word), `only these are supported: ${words.join(', ')}`)
    .default(words[0])
    .meta({ description: doc, enum: [...words] }) as unknown as z.ZodType<Word>
}

/** A setting of the Java connector for which only the given values are supported. */
export function only(...values: readonly [string, ...string[]]) {
  return choice(values, `Only ${values.map((value) => value || 'an empty value').join(' or ')} is supported.`)
}

/** A string setting that `parse` must accept. The parser's error becomes the validation message. */
export function parsable(fallback: string, parse: (given: string) => unknown, doc: string) {
  return z
    .string()
    .superRefine((given, context) => {
      const problem = given === '' ? undefined : problemOf(() => parse(given))
      if (problem !== undefined) context.addIssue(problem)
    })
    .default(fallback)
    .describe(doc)
}

export function problemOf(check: () => unknown): string | undefined {
  try {
    check()
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}

/** Rejects all other settings with these prefixes, so that one from a newer release of the original is not ignored. */
export function rejectedPrefixes(...prefixes: readonly string[]): Original['settings'] {
  return Object.fromEntries(prefixes.map((prefix) => [`${prefix}*`, originalSetting.unsupported()]))
}
