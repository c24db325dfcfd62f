import { assert } from '@ottla/platform'
import type { ApiInfo } from '@ottla/protocol'
import type { Request, Response } from '../core/messages.ts'
import { apiVersionsWire } from './api-versions.ts'
import { beginQuorumEpochWire } from './begin-quorum-epoch.ts'
import { addVoterWire, removeVoterWire } from './change-voters.ts'
import { describeQuorumWire } from './describe-quorum.ts'
import { endQuorumEpochWire } from './end-quorum-epoch.ts'
import { fetchWire } from './fetch.ts'
import { fetchSnapshotWire } from './fetch-snapshot.ts'
import { updateVoterWire } from './update-voter.ts'
import { voteWire } from './vote.ts'
import type { Wire } from './wire.ts'

/** The wire codecs, by request kind. */
const wires = {
  vote: voteWire,
  'begin-quorum-epoch': beginQuorumEpochWire,
  'end-quorum-epoch': endQuorumEpochWire,
  fetch: fetchWire,
  'fetch-snapshot': fetchSnapshotWire,
  'add-voter': addVoterWire,
  'remove-voter': removeVoterWire,
  'update-voter': updateVoterWire,
  'describe-quorum': describeQuorumWire,
  'api-versions': apiVersionsWire,
} as const

/** Returns the wire codec for a request kind that is only known at runtime. */
export function wireOf(kind: Request['kind']): Wire<Request, Response, unknown, unknown> {
  assert(kind !== 'upgrade', 'raft: an upgrade request is never sent over the network')
  return wires[kind] as unknown as Wire<Request, Response, unknown, unknown>
}

/** Returns the wire codec for an incoming request's API. */
export function wireFor(api: ApiInfo): Wire<Request, Response, unknown, unknown> {
  const wire = Object.values(wires).find((candidate) => candidate.api.key === api.key)
  assert(wire !== undefined, `raft: ${api.name} is not a quorum API`)
  return wire as unknown as Wire<Request, Response, unknown, unknown>
}
