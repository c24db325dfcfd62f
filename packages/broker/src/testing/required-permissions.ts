import { onCluster, withoutPermissions } from './required-permissions/cluster.ts'
import { onGroups } from './required-permissions/groups.ts'
import type { Need } from './required-permissions/need.ts'
import { onSettings } from './required-permissions/settings.ts'
import { onShareGroups } from './required-permissions/share-groups.ts'
import { onTopics } from './required-permissions/topics.ts'
import { onTransactions } from './required-permissions/transactions.ts'

/**
 * Test requests for every API, with the permissions that each needs. The test creates the topics, groups and
 * transactional ids that they name.
 */
export const requiredPermissions: readonly Need[] = [
  ...onTopics,
  ...onGroups,
  ...onShareGroups,
  ...onTransactions,
  ...onSettings,
  ...onCluster,
  ...withoutPermissions,
]
