import type jsonata from 'jsonata'
import type { Rule } from '../../data-contract.ts'
import { RuleError, type RuleRun } from './rule-context.ts'
import { RULE_MS_MAX, withinLimit } from './time-limit.ts'

const DEPTH_MAX = 500
const ITEMS_MAX = 1_000_000

/** The value is the input, and the result the new value. */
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

/** The library looks at its clock between two steps alone, and one match may take for ever. */
class BoundedRegex extends RegExp {
  override exec(text: string): RegExpExecArray | null {
    return withinLimit(() => super.exec(text))
  }
}

/** It throws objects that are not errors. */
function failure(thrown: unknown): RuleError {
  const { message, code } = Object(thrown) as { message?: string; code?: string }
  return new RuleError(message ?? code ?? String(thrown), { cause: thrown })
}

/** Its arrays have properties of their own beside their items. */
function plain(value: unknown): unknown {
  if (Array.isArray(value)) return Array.from(value, plain)
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, plain(one)]))
}
