import type { LogLevel } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'

/** Workloads do no real I/O, so many simulated events can run per event loop turn. */
const EVENTS_PER_TURN = 128

export function createWorld(seed: string, logLevel: LogLevel): World {
  return new World(seed, { logLevel, eventsPerTurn: EVENTS_PER_TURN, hasDirectWrites: true })
}
