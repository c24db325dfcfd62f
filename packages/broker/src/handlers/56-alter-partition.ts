import { alterPartitionApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** Handles AlterPartition: a partition leader asks the controller to change the ISR. */
export const handler = nodeRequestHandler(
  alterPartitionApi,
  ({ alterPartition }) => alterPartition,
  (errorCode) => ({ errorCode }),
)
