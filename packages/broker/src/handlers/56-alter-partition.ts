import { alterPartitionApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** AlterPartition: the leader of a partition says which replicas are in sync. */
export const handler = nodeRequestHandler(
  alterPartitionApi,
  ({ alterPartition }) => alterPartition,
  (errorCode) => ({ errorCode }),
)
