import { assignReplicasToDirsApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** AssignReplicasToDirs: a broker says in which directories its replicas are. */
export const handler = nodeRequestHandler(
  assignReplicasToDirsApi,
  ({ assignReplicasToDirs }) => assignReplicasToDirs,
  (errorCode) => ({ errorCode }),
)
