import { QueueWork } from '../share/queue-work.ts'
import { ShareWork } from '../share/share-work.ts'
import type { ClusterStage } from './cluster-stage.ts'
import type { ClusterWork } from './cluster-work.ts'
import { COMPACTED_TOPIC, CompactionWork } from './compaction-work.ts'
import { ExactlyOnceWork } from './exactly-once-work.ts'
import { GroupWork } from './group-work.ts'
import { TopicsWork } from './topics-work.ts'

export { COMPACTED_TOPIC }

/** Creates the application that the plan selects, if any. */
export function workOf(stage: ClusterStage): ClusterWork | undefined {
  switch (stage.plan.work) {
    case undefined:
      return undefined
    case 'exactly once':
      return new ExactlyOnceWork(stage)
    case 'group':
      return new GroupWork(stage)
    case 'share':
      return new ShareWork(stage)
    case 'queue':
      return new QueueWork(stage)
    case 'topics':
      return new TopicsWork(stage)
    case 'compaction':
      return new CompactionWork(stage)
  }
}
