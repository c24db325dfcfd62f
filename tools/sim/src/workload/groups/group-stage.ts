import type { World } from '@ottla/platform/simulated'
import type { GroupAnswers } from '../../checkers/groups/group-answers.ts'
import type { GroupLog, Orders } from '../../checkers/groups/group-log.ts'
import type { Ownership } from '../../checkers/groups/ownership.ts'
import type { FaultyLog } from '../coordinator/faulty-log.ts'
import type { Wire } from '../coordinator/wire.ts'
import type { GroupsPlan } from './groups-plan.ts'
import type { TopicBoard } from './topic-board.ts'

/** The coordinator process, as the rest of the workload controls it. */
export interface Coordinator {
  /** The number of requests that are waiting for other members. */
  readonly waitingCount: number
  readonly timerCount: number
  start(): void
  kill(): void
  /** Makes the coordinator load its partition. */
  lead(): void
  /** Makes the coordinator unload its partition. Waiting requests fail. */
  resign(): void
}

/** The state shared by all parts of a run. */
export interface GroupStage {
  readonly world: World
  readonly plan: GroupsPlan
  readonly wire: Wire
  readonly log: FaultyLog
  readonly process: Coordinator
  readonly topics: TopicBoard
  readonly operator: Orders & { act(): Promise<void> }
  readonly groupLog: GroupLog
  readonly answers: GroupAnswers
  readonly ownership: Ownership
  readonly counts: Record<GroupCount, number>
  /** In `restless`, faults are injected. In `quiet`, members work without faults. In `over`, members leave. */
  phase: 'restless' | 'quiet' | 'over'
  fail(error: unknown): void
}

export type GroupCount = 'joined' | 'acknowledged' | 'refused' | 'lost' | 'fenced' | 'troubles' | 'lives'
