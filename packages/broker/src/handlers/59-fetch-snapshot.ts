import { fetchSnapshotApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** FetchSnapshot: a part of a metadata snapshot, for a node that the log does not reach back to. */
export const handler = quorumHandler(fetchSnapshotApi, (errorCode) => ({ errorCode }))
