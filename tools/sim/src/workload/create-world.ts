import type { LogLevel } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'

/** A workload waits for nothing real, so the event loop need not poll between its events. */
const EVENTS_PER_TURN = 128

export function createWorld(seed: string, logLevel: LogLevel): World {
  return new World(seed, { logLevel, eventsPerTurn: EVENTS_PER_TURN })
}
