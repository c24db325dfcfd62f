import { createContext, Script } from 'node:vm'

/**
 * The time limit for running one rule. It is needed because any client that may register schemas can supply a rule. A
 * rule that exceeds the limit fails the record.
 */
export const RULE_MS_MAX = 1000

const context = createContext({ run: undefined })
const script = new Script('run()')

/** Runs synchronous code with a time limit. A timer could not interrupt it, because it blocks the event loop. */
export function withinLimit<T>(run: () => T): T {
  context.run = run
  return script.runInContext(context, { timeout: RULE_MS_MAX }) as T
}
