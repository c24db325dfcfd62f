import type { Ability } from './foreign-client.ts'
import type { Stage } from './stage.ts'

/** A conformance test that runs with each client: one row of the results table. */
export interface Scenario {
  readonly name: string
  /** A sentence that states the expected behaviour, shown by `conformance list`. */
  readonly promise: string
  /** The required client abilities. Clients that lack one are skipped. */
  readonly needs: readonly Ability[]
  run(stage: Stage): Promise<void>
}
