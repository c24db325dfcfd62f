/** Runs a reader against every verdict: while it runs and while it is stopped, with each choice at a gap. */
import type { Verdict } from '@ottla/client'
import { type GapCode, type GapPolicy, gapKinds } from '@ottla/platform/gaps'
import { listEvents } from './events.ts'
import { Scene } from './scene.ts'

export interface Reader {
  /** Starts a process with `scene.startProcess`. It continues from whatever the reader has stored. */
  start(): Promise<void>
  stop(): Promise<void>
  /** The ids of all records that have reached the result so far, in order. */
  readIds(): string | Promise<string>
  /** The codes of the gaps that have been reported. */
  listGaps(): readonly string[] | Promise<readonly string[]>
}

/** With `stop`, a certain gap must leave the result at `ab`. Any other cell is the same for both choices. */
type Outcome = { readonly ids: string; readonly gap?: GapCode; readonly because?: string }
/** A string says why the cell does not apply. `because` says why an inexact result cannot be known. */
type Cell = Outcome | string

export interface Row {
  /** A reader without the choice has one policy. */
  readonly policies: readonly GapPolicy[]
  readonly open: (scene: Scene, policy: GapPolicy) => Reader | Promise<Reader>
  /** Why the reader has no position while it is stopped, or never runs for long. */
  readonly without?: { readonly running?: string; readonly stopped?: string }
  readonly cells: Record<Verdict['kind'], Cell | { readonly running: Cell; readonly stopped: Cell }>
}

/** Longer than a session timeout, a rebalance and the first restart of a failed task together. */
const SETTLING_MS = 90_000

/** Returns the cells that apply, each with a function that plays it. */
export function listCases({ policies, open, without, cells }: Row) {
  return listEvents().flatMap(([kind, event]) =>
    (['running', 'stopped'] as const).flatMap((timing) => {
      const both = cells[kind]
      const cell = typeof both === 'object' && 'running' in both ? both[timing] : both
      if (typeof cell === 'string' || without?.[timing] || (timing === 'running' && event.onlyStopped)) return []
      return policies.map((policy) => {
        const stops = policy === 'stop' && cell.gap !== undefined && gapKinds[cell.gap].isCertain
        const expected = { ids: stops ? 'ab' : cell.ids, gaps: cell.gap === undefined ? [] : [cell.gap] }
        const play = async () => {
          let outcome: object | undefined
          await Scene.run(async (scene) => {
            const { world } = scene
            const reader = await open(scene, policy)
            await scene.write('ab')
            await reader.start()
            await world.sleep(15_000)
            if ((await reader.readIds()) !== 'ab') throw new Error(`the reader began with "${await reader.readIds()}"`)
            if (timing === 'stopped') await reader.stop()
            else world.network.isolate('reader')
            // A fetch that waits at the broker would still get the next records.
            await world.sleep(6000)
            await event.happen(scene)
            world.network.heal()
            if (timing === 'stopped') await reader.start()
            await world.sleep(SETTLING_MS)
            if (event.afterwards !== undefined) await event.afterwards(scene).then(() => world.sleep(15_000))
            // How many versions of `c` compaction has left depends on the cleaner's timing.
            const ids = (await reader.readIds()).replace(kind === 'tombstonesLost' ? /c+/ : /c/, 'c')
            outcome = { ids, gaps: [...new Set(await reader.listGaps())] }
          })
          return outcome
        }
        return { title: `${kind} while ${timing}, with ${policy}`, expected, play }
      })
    }),
  )
}
