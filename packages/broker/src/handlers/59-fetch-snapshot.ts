import { fetchSnapshotApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** Handles FetchSnapshot: returns part of a metadata snapshot to a node that is behind the log start offset. */
export const handler = quorumHandler(fetchSnapshotApi, (errorCode) => ({ errorCode }))
