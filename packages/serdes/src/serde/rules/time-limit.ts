import { createContext, Script } from 'node:vm'

/** Rules come from every client that may register a schema. One that runs for longer than this is ended, and the record fails. */
export const RULE_MS_MAX = 1000

const context = createContext({ run: undefined })
const script = new Script('run()')

/** Ends what does not come to an end by itself, as a timer cannot: nothing else runs meanwhile. */
export function withinLimit<T>(run: () => T): T {
  context.run = run
  return script.runInContext(context, { timeout: RULE_MS_MAX }) as T
}
