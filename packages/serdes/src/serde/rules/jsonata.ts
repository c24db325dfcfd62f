import type jsonata from 'jsonata'
import type { Rule } from '../../data-contract.ts'
import { RuleError, type RuleRun } from './rule-context.ts'
import { RULE_MS_MAX, withinLimit } from './time-limit.ts'

const DEPTH_MAX = 500
const ITEMS_MAX = 1_000_000

/** Compiles a JSONata rule. The expression's input is the value, and its result replaces the value. */
export function jsonataRule(compile: typeof jsonata, { expr = '$' }: Rule): RuleRun {
  const options = { timeout: RULE_MS_MAX, stack: DEPTH_MAX, sequence: ITEMS_MAX, RegexEngine: BoundedRegex }
  let expression: jsonata.Expression
  try {
    expression = compile(expr, options as unknown as jsonata.JsonataOptions)
  } catch (error) {
    throw failure(error)
  }
  return async (value) => {
    try {
      return plain(await expression.evaluate(value))
    } catch (error) {
      throw failure(error)
    }
  }
}

/**
 * A regular expression with a time limit. JSONata checks its timeout only between steps, and one match could run
 * forever.
 */
class BoundedRegex extends RegExp {
  override exec(text: string): RegExpExecArray | null {
    return withinLimit(() => super.exec(text))
  }
}

/** Converts what JSONata throws, which is not an `Error`. */
function failure(thrown: unknown): RuleError {
  const { message, code } = Object(thrown) as { message?: string; code?: string }
  return new RuleError(message ?? code ?? String(thrown), { cause: thrown })
}

/** Strips the extra properties that JSONata adds to its result arrays. */
function plain(value: unknown): unknown {
  if (Array.isArray(value)) return Array.from(value, plain)
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, plain(one)]))
}
