import {
  findUnusedProducerId,
  LINK_STATE,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  producerIdFloorOf,
} from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import type { AllocateProducerIdsRequest, AllocateProducerIdsResponse } from '@ottla/protocol/messages'
import { registeredBroker } from './brokers.ts'
import { linkStateRecord } from './link-guards.ts'
import type { ControllerState, Outcome } from './operation.ts'

const BLOCK_SIZE = 1000
/** A source with random producer ids must not use up this cluster's ids, which will never get that high. */
const SKIPPED_ID_MAX = 2 ** 48
const RESTORED_ID_MIN = 2 ** 46

/** Allocates a block of producer ids to a broker. An id is never allocated twice. */
export function allocateProducerIds(
  state: ControllerState,
  request: AllocateProducerIdsRequest,
  nowMs = 0,
): Outcome<AllocateProducerIdsResponse> {
  registeredBroker(state.image, request.brokerId, request.brokerEpoch)
  // A new cluster counts from 0, as in Kafka. After its first controller epoch, it may be running on a backup.
  const start = state.image.epoch > 1 ? findUnusedProducerId(state.image, nowMs) : state.image.nextProducerId
  const next = start + BLOCK_SIZE
  if (!Number.isSafeInteger(next)) throw new KafkaError('UNKNOWN_SERVER_ERROR', 'all producer ids are used up')
  return {
    records: [
      metadataRecord('producerIds', 0, {
        brokerId: request.brokerId,
        brokerEpoch: request.brokerEpoch,
        nextProducerId: next,
      }),
    ],
    response: { throttleTimeMs: 0, errorCode: 0, producerIdStart: start, producerIdLen: BLOCK_SIZE },
  }
}

/** Keeps new producers from getting an id up to `idMax`, even from a block that a broker already has. */
export function skipProducerIds(
  image: MetadataImage,
  idMax: number,
  { brokerId, brokerEpoch }: AllocateProducerIdsRequest,
): MetadataRecord[] {
  if (idMax < producerIdFloorOf(image) || idMax > SKIPPED_ID_MAX) return []
  const nextProducerId = idMax + 1
  const floor = linkStateRecord(LINK_STATE.producerIdFloor, nextProducerId)
  if (nextProducerId <= image.nextProducerId) return [floor]
  return [floor, metadataRecord('producerIds', 0, { brokerId, brokerEpoch, nextProducerId })]
}

/**
 * Producers of a lost cluster may still run, and two producers with one id have their batches dropped as duplicates.
 * The lost cluster's ids are unknown, and it may have been restored itself, so a restore continues at a random one.
 */
export function skipLostProducerIds({ image, random }: ControllerState): MetadataRecord[] {
  if (producerIdFloorOf(image) >= RESTORED_ID_MIN) return []
  return skipProducerIds(image, Math.floor(RESTORED_ID_MIN * (1 + random.float())), { brokerId: -1, brokerEpoch: -1 })
}
