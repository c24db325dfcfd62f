import { assignReplicasToDirsApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** Handles AssignReplicasToDirs: a broker reports the log directories of its replicas. */
export const handler = nodeRequestHandler(
  assignReplicasToDirsApi,
  ({ assignReplicasToDirs }) => assignReplicasToDirs,
  (errorCode) => ({ errorCode }),
)
