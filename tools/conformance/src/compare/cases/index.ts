import type { CompareCase } from '../comparison.ts'
import { adminCases } from './admin.ts'
import { adminChangeCases } from './admin-changes.ts'
import { configCases } from './configs.ts'
import { connectionCases } from './connection.ts'
import { featureCases } from './features.ts'
import { fetchCases } from './fetch.ts'
import { consumerGroupCases } from './groups/consumer-groups.ts'
import { groupMigrationCases } from './groups/group-migration.ts'
import { shareGroupCases } from './groups/share-groups.ts'
import { streamsGroupCases } from './groups/streams-groups.ts'
import { metadataCases } from './metadata.ts'
import { offsetCases } from './offsets.ts'
import { otherSettingsCases } from './other-settings.ts'
import { idempotenceCases, produceCases } from './produce.ts'
import { producerCases } from './producers.ts'
import { restartCases } from './restart.ts'
import { rightsCases } from './rights.ts'
import { topicCases } from './topics.ts'
import { transactionCases } from './transactions.ts'

export const compareCases: readonly CompareCase[] = [
  ...connectionCases,
  ...idempotenceCases,
  ...producerCases,
  ...restartCases,
  ...fetchCases,
  ...offsetCases,
  ...topicCases,
  ...metadataCases,
  ...configCases,
  ...transactionCases,
  ...consumerGroupCases,
  ...groupMigrationCases,
  ...streamsGroupCases,
  ...adminCases,
  ...adminChangeCases,
  ...featureCases,
  ...otherSettingsCases,
  ...rightsCases,
  ...shareGroupCases,
  // These leave 1,600 partitions, which would slow down every later restart.
  ...produceCases,
]
