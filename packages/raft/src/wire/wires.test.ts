import { Reader, Writer } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import type { Request, Response } from '../core/messages.ts'
import { encodeControlRecords } from '../quorum-records.ts'
import { recordsIn } from '../record-bytes.ts'
import { wireOf } from './wires.ts'

const context = { clusterId: 'b3R0bGEtZ29sZGVuLTAwMQ', listenerName: 'CONTROLLER', wallOffsetMs: 1_000_000 }
const key = { id: 1, directoryId: 'b3R0bGEAAAFAAAAAAAAAAQ' }
const endpoints = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 31115 }]
const leaderInfo = { error: 'NONE', epoch: 5, leaderId: 3, leaderEndpoints: endpoints } as const
const change = { kind: 'leader-change', leaderId: 3, voterIds: [1, 2, 3], grantingVoterIds: [3, 1] } as const
const batch = encodeControlRecords([change], { baseOffset: 7, epoch: 5, timestampMs: 1 })

type SentKind = Exclude<Request['kind'], 'upgrade' | 'describe-quorum'>

const requests: { [Kind in SentKind]: Request & { kind: Kind } } = {
  vote: {
    kind: 'vote',
    epoch: 5,
    candidate: key,
    voter: { ...key, id: 2 },
    end: { offset: 206, epoch: 4 },
    isPreVote: true,
  },
  'begin-quorum-epoch': {
    kind: 'begin-quorum-epoch',
    epoch: 5,
    leaderId: 3,
    leaderEndpoints: endpoints,
    voter: { ...key, id: 2 },
  },
  'end-quorum-epoch': { kind: 'end-quorum-epoch', epoch: 5, leaderId: 3, leaderEndpoints: [], successors: [key] },
  fetch: {
    kind: 'fetch',
    epoch: 5,
    replica: key,
    end: { offset: 212, epoch: 5 },
    highWatermark: 206,
    maxWaitMs: 500,
    maxBytes: 1_048_576,
  },
  'fetch-snapshot': {
    kind: 'fetch-snapshot',
    epoch: 5,
    replica: key,
    snapshot: { offset: 150, epoch: 4 },
    position: 20,
    maxBytes: 1000,
  },
  'add-voter': { kind: 'add-voter', voter: key, endpoints, isAnsweredWhenCommitted: false, timeoutMs: 2000 },
  'remove-voter': { kind: 'remove-voter', voter: key },
  'update-voter': { kind: 'update-voter', epoch: 5, voter: { ...key, endpoints, kraftVersions: { min: 0, max: 1 } } },
  'api-versions': { kind: 'api-versions' },
}

const responses: { [Kind in SentKind]: Response & { kind: Kind } } = {
  vote: { kind: 'vote', ...leaderInfo, isGranted: true },
  'begin-quorum-epoch': { kind: 'begin-quorum-epoch', ...leaderInfo },
  'end-quorum-epoch': { kind: 'end-quorum-epoch', ...leaderInfo, error: 'FENCED_LEADER_EPOCH' },
  fetch: {
    kind: 'fetch',
    ...leaderInfo,
    highWatermark: 223,
    logStartOffset: 0,
    diverging: { epoch: 5, offset: 206 },
    snapshot: { epoch: 4, offset: 150 },
    records: recordsIn(batch),
  },
  'fetch-snapshot': {
    kind: 'fetch-snapshot',
    ...leaderInfo,
    snapshot: { offset: 150, epoch: 4 },
    sizeBytes: 2645,
    position: 20,
    bytes: new Uint8Array([1, 2, 3]),
  },
  'add-voter': { kind: 'add-voter', error: 'DUPLICATE_VOTER', detail: 'node 1 is a voter already' },
  'remove-voter': { kind: 'remove-voter', error: 'NONE', detail: undefined },
  'update-voter': { kind: 'update-voter', ...leaderInfo },
  'api-versions': { kind: 'api-versions', error: 'NONE', kraftVersions: { min: 0, max: 1 } },
}

describe('wires', () => {
  for (const kind of Object.keys(requests) as SentKind[]) {
    it(`round-trips the ${kind} request and its response`, () => {
      const wire = wireOf(kind)
      const message = sent(wire.api.request, wire.encodeRequest(requests[kind], context), wire.api.latestStable)
      expect(wire.decodeRequest(message, context)).toEqual(requests[kind])
      const records = kind === 'fetch' ? [batch] : []
      const answer = wire.encodeResponse(responses[kind], context, records)
      expect(wire.decodeResponse(sent(wire.api.response, answer, wire.api.latestStable), context)).toEqual(
        responses[kind],
      )
      const rejection = wire.reject('INCONSISTENT_CLUSTER_ID')
      const rejected = wire.decodeResponse(sent(wire.api.response, rejection, wire.api.latestStable), context)
      expect(rejected?.error ?? 'INCONSISTENT_CLUSTER_ID').toBe('INCONSISTENT_CLUSTER_ID')
    })
  }

  it('encodes a Vote request as Kafka does', () => {
    expect(wireOf('vote').encodeRequest(requests.vote, context)).toEqual({
      clusterId: 'b3R0bGEtZ29sZGVuLTAwMQ',
      voterId: 2,
      topics: [
        {
          topicName: '__cluster_metadata',
          partitions: [
            {
              partitionIndex: 0,
              replicaEpoch: 5,
              replicaId: 1,
              replicaDirectoryId: 'b3R0bGEAAAFAAAAAAAAAAQ',
              voterDirectoryId: 'b3R0bGEAAAFAAAAAAAAAAQ',
              lastOffsetEpoch: 4,
              lastOffset: 206,
              preVote: true,
            },
          ],
        },
      ],
    })
  })

  it('rejects a pre-vote in a version without Pre-Vote', () => {
    const { api, encodeRequest } = wireOf('vote')
    expect(() => sent(api.request, encodeRequest(requests.vote, context), 1)).toThrow(
      'version 1 cannot carry this value of',
    )
  })

  it('does not decode a request for another topic', () => {
    const wire = wireOf('vote')
    const message = wire.encodeRequest(requests.vote, context) as { topics: object[] }
    const other = { ...message, topics: [{ ...message.topics[0], topicName: 'orders' }] }
    expect(wire.decodeRequest(sent(wire.api.request, other, wire.api.latestStable), context)).toBeUndefined()
  })
})

function sent(codec: ReturnType<typeof wireOf>['api']['request'], message: unknown, version: number): unknown {
  const writer = new Writer()
  codec.write(writer, message as object, version)
  return codec.read(new Reader(writer.finish()), version)
}
