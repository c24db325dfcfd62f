import type { Client, Position } from '@ottla/client'
import { CatchUp, checkPositions, describeVerdict, LostPositionError, onVerdict } from '@ottla/client/parts'
import type { PlannedRead } from '../consume/read-plan.ts'
import { printNotice } from '../output/status-line.ts'
import type { Checkpoint } from './checkpoints.ts'

/** Checks the saved positions of a copy against its source, and keeps what the next check needs. */
export class SourcePositions {
  readonly #source: Client
  readonly #plannedMs: number
  readonly #known = new Map<number, { readonly restoreEpoch: number | undefined; readonly catchUp: CatchUp }>()

  constructor(source: Client) {
    this.#source = source
    this.#plannedMs = source.clock.now()
  }

  /** Returns the checkpoints from which the copy can resume. Throws if the source has lost copied records at an unknown offset. */
  async check(plan: readonly PlannedRead[], saved: ReadonlyMap<number, Checkpoint>): Promise<Map<number, Checkpoint>> {
    const positions = plan.map(({ topic, partition, next }): Position => {
      const { until = next, restoreEpoch, caughtUpMs } = saved.get(partition) ?? {}
      return { topic, partition, offset: until, restoreEpoch, caughtUpMs }
    })
    const resumable = new Map<number, Checkpoint>()
    for (const verdict of await checkPositions(this.#source.cluster, positions)) {
      const { partition, restoreEpoch, caughtUpMs = this.#plannedMs, offset } = verdict.next
      this.#known.set(partition, { restoreEpoch, catchUp: new CatchUp(caughtUpMs) })
      const checkpoint = saved.get(partition)
      if (checkpoint === undefined) continue
      const keep = () => checkpoint
      const reject = (): never => {
        throw new LostPositionError(verdict)
      }
      const report = (resumed: Checkpoint) => {
        printNotice(`warning: ${describeVerdict(verdict)}, so the copy may differ from its source`)
        return resumed
      }
      const resumed = onVerdict(verdict, {
        continues: keep,
        // The checkpoints' group is named after the source's IDs, so these verdicts need none.
        unknown: keep,
        recreated: reject,
        // The plan includes new partitions, and the reader reports deleted records.
        partitionsAdded: keep,
        overtaken: keep,
        truncated: reject,
        moved: () => (offset < checkpoint.until ? report({ ...checkpoint, from: offset, until: offset }) : checkpoint),
        tombstonesLost: () => report(checkpoint),
      })
      resumable.set(partition, resumed)
    }
    return resumable
  }

  note({ partition, next, latest, until }: PlannedRead): Pick<Position, 'restoreEpoch' | 'caughtUpMs'> {
    const { restoreEpoch, catchUp } = this.#known.get(partition)!
    // Only a read without an end keeps `latest` current.
    const listedMs = until === undefined ? this.#source.clock.now() : this.#plannedMs
    return { restoreEpoch, caughtUpMs: catchUp.note(next, latest, listedMs) }
  }
}
