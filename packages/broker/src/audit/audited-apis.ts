import {
  type LeaveGroupRequest,
  leaveGroupApi,
  type OffsetCommitRequest,
  offsetCommitApi,
  writeTxnMarkersApi,
} from '@ottla/protocol/messages'
import { CLUSTER_NAME } from '@ottla/security/acl'
import { handlers, quorumHandlers } from '../handlers/index.ts'
import type { Request } from '../server/request.ts'

const table = [...handlers, ...quorumHandlers]

/** The keys of the APIs whose requests are always administrative changes. */
export const adminApis: ReadonlySet<number> = keysWith('admin')
/** The keys of the APIs that both clients and admin tools send. */
export const mixedApis: ReadonlySet<number> = keysWith('mixed')

/** The client ids with which Ottla and Apache Kafka send transaction markers. */
const BROKER_CLIENT_ID = /^(broker-\d+(-txn-marker-sender)?|\d+)$/
/** The default reason that Java's admin client sends when it removes a member. */
const ADMIN_REASON = 'member was removed by an admin'

/** For each API in `mixedApis`, a predicate that tells whether a request comes from an admin tool. */
export const adminTests: ReadonlyMap<number, (body: never, request: Request) => boolean> = new Map<
  number,
  (body: never, request: Request) => boolean
>([
  // An OffsetCommit from a client that is not a member of the group counts as an administrative offset reset.
  [
    offsetCommitApi.key,
    ({ generationIdOrMemberEpoch, memberId }: OffsetCommitRequest) => generationIdOrMemberEpoch < 0 && memberId === '',
  ],
  [
    leaveGroupApi.key,
    ({ members }: LeaveGroupRequest) =>
      members.length > 1 || members.some(({ memberId, reason }) => memberId === '' || reason === ADMIN_REASON),
  ],
  [
    writeTxnMarkersApi.key,
    (_body, { clientId, access }) =>
      !BROKER_CLIENT_ID.test(clientId ?? '') || !access.rights.sees('CLUSTER_ACTION', 'CLUSTER', CLUSTER_NAME),
  ],
])

function keysWith(effect: (typeof table)[number]['effect']): Set<number> {
  return new Set(table.filter((entry) => entry.effect === effect).map(({ key }) => key))
}
